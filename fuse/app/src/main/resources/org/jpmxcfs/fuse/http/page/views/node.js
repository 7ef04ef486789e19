/** The node that serves this page: what it writes, how long changes take, how far the members are. */
import { html, render } from '../lib/lit-html.js';
import { ask, logout } from '../api.js';
import { repeatedly } from '../pace.js';
import { duration, micros, moment, number, size } from '../text.js';
import { report } from '../parts/notice.js';

const LOOK_AGAIN_MILLIS = 10_000;

/** Opens the node in `place`; it is kept up to date until `signal` is aborted. */
export function openNode(place, signal) {
  render(html`<section class="card"></section><div class="plots"></div>`, place);
  const [facts, plots] = place.children;
  let fill;
  repeatedly(async () => {
    const [status, { intervalMillis, samples }] = await Promise.all([ask('status', {}, signal), ask('samples', {}, signal)]);
    render(summary(status), facts);
    if (samples.length) {
      fill ??= await openPlots(plots, samples.at(-1).members, intervalMillis / 1000, signal);
      fill(samples);
    }
  }, LOOK_AGAIN_MILLIS, signal);
}

function summary({ node, mountPoint, dataDir, startTime, version, journal, database, tree }) {
  const facts = {
    'Serves since': `${moment(startTime * 1000)}, ${duration(Date.now() - startTime * 1000)}`,
    Mount: mountPoint,
    'Data directory': dataDir,
    ...(version && { Version: version }),
    Tree: `${number(tree.entries)} entries, ${size(tree.contentBytes)}`,
    Journal: `entries ${number(journal.firstIndex)} to ${number(journal.lastIndex)}`,
    ...written(journal, database),
  };
  return html`
    <h1>${node} <button @click=${leave}>Log out</button></h1>
    <dl class="facts">${Object.entries(facts).map(([name, fact]) => html`<div><dt>${name}</dt><dd>${fact}</dd></div>`)}</dl>`;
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

/** All plots; returns a function that fills them with samples. */
async function openPlots(place, members, seconds, signal) {
  const { openPlot } = await import('../parts/plot.js'); // the library is large, and needed on this page only
  const definitions = plotsOf(members.map(member => member.name), seconds);
  render(definitions.map(({ title, lines }) => html`
    <section class="card plot">
      <h2>${title}</h2>
      <p class="legend">${Object.keys(lines).map(name => html`<span>${name}</span>`)}</p>
      <div></div>
    </section>`), place);
  const fills = definitions.map(({ unit, lines }, at) => openPlot(place.children[at].lastElementChild, Object.keys(lines), unit, signal));
  return samples => {
    const times = samples.map(sample => sample.timeMillis / 1000);
    definitions.forEach(({ lines }, at) => {
      const values = Object.values(lines).map(value => samples.map((sample, place) => value(sample, samples[place - 1]) ?? null));
      fills[at]([times, ...values]);
    });
  };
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
