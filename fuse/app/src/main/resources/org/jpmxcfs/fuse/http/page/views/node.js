/** The node that serves this page: what it writes, how long changes take, how far the members are. */
import { html } from '../lib/lit-html.js';
import { repeat } from '../lib/directives/repeat.js';
import { answerTo } from '../answers.js';
import { ask, logout } from '../api.js';
import { duration, micros, moment, number, size } from '../text.js';
import { nodeStatus } from '../parts/banner.js';
import { report } from '../parts/notice.js';
import { shown } from '../parts/waiting.js';

const LOOK_AGAIN_MILLIS = 10_000;

/** The view. */
export function nodeView() {
  const status = nodeStatus();
  const read = async (...request) => {
    await import('../parts/plot.js').catch(report); // the library is large, and needed in this view only
    return ask(...request);
  };
  return html`
    <div class="view node-view">
      <section class="card">
        <h1>${status.answer?.node ?? 'Node'} <button @click=${leave}>Log out</button></h1>
        ${shown(status, summary)}
      </section>
      <div class="plots">${shown(answerTo('samples', {}, { everyMillis: LOOK_AGAIN_MILLIS, key: 'plots', read }), plots)}</div>
    </div>`;
}

function summary({ mountPoint, dataDir, startTime, version, journal, database, tree }) {
  const facts = {
    'Serves since': `${moment(startTime * 1000)}, ${duration(Date.now() - startTime * 1000)}`,
    Mount: mountPoint,
    'Data directory': dataDir,
    ...(version && { Version: version }),
    Tree: `${number(tree.entries)} entries, ${size(tree.contentBytes)}`,
    Journal: `entries ${number(journal.firstIndex)} to ${number(journal.lastIndex)}`,
    ...written(journal, database),
  };
  return html`<dl class="facts">${Object.entries(facts).map(([name, fact]) => html`<div><dt>${name}</dt><dd>${fact}</dd></div>`)}</dl>`;
}

/** What goes to the disk in a day; before an hour has passed, what went there so far. */
function written(journal, database) {
  return journal.writtenADayBytes === undefined
    ? { 'Written since the start': `${size(journal.writtenBytes)} journal, ${size(database.writtenBytes)} database` }
    : { 'Written a day': `${size(journal.writtenADayBytes)} journal, ${size(database.writtenADayBytes)} database` };
}

function leave() {
  logout().then(() => location.assign('/login'), report);
}

function plots({ samples, intervalMillis }) {
  const definitions = samples.length ? plotsOf(samples.at(-1).members.map(member => member.name), intervalMillis / 1000) : [];
  const times = samples.map(sample => sample.timeMillis / 1000);
  const valuesOf = value => samples.map((sample, place) => value(sample, samples[place - 1]) ?? null);
  return repeat(definitions, ({ title, lines }) => [title, ...Object.keys(lines)].join(), ({ title, unit, lines }) => html`
    <section class="card plot">
      <h2>${title}</h2>
      <p class="legend">${Object.keys(lines).map(name => html`<span>${name}</span>`)}</p>
      <line-plot .unit=${unit} .data=${[times, ...Object.values(lines).map(valuesOf)]}></line-plot>
    </section>`);
}

/** What is plotted: for each line its value at a sample, out of that sample and the one before. */
function plotsOf(members, seconds) {
  const others = value => Object.fromEntries(members.map(name => [name, sample => value(sample.members.find(member => member.name === name))]));
  const plots = [
    { title: `Changes in ${seconds} seconds`, unit: number, lines: { changes: now => now.changes } },
    { title: 'Time of a change', unit: micros, lines: { median: now => now.changeMicros, p99: now => now.changeMicrosP99 } },
    { title: 'Size on disk', unit: size, lines: { journal: now => now.journalBytes, database: now => now.databaseBytes } },
    { title: `Written in ${seconds} seconds`, unit: size, lines: { journal: growthOf('journalWrittenBytes'), database: growthOf('databaseWrittenBytes') } },
  ];
  const ofCluster = [
    { title: 'Round trip', unit: micros, lines: others(member => member?.roundTripMicros || undefined) },
    { title: 'Changes behind', unit: number, lines: others(member => member?.lag) },
  ];
  return members.length > 1 ? [...plots, ...ofCluster] : plots;
}

/** What was added since the sample before. */
function growthOf(name) {
  return (now, before) => before && now[name] - before[name];
}
