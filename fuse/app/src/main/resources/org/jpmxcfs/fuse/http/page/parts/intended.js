/** How the configuration compares with what is intended: changes on trial, files that differ from the baseline, and findings. */
import { html, nothing } from '../lib/lit-html.js';
import { order } from '../api.js';
import { address } from '../route.js';
import { counted, duration } from '../text.js';
import { pathText } from './changes.js';
import { report, tell } from './notice.js';
import { shown } from './waiting.js';

/** The pending trial; nothing if there is none. */
export function trialCard(trial) {
  if (!trial) {
    return nothing;
  }
  return html`
    <section class="card trial" aria-label="Changes on trial">
      <h2>Changes on trial, undone in ${duration(trial.secondsLeft * 1000)}</h2>
      <p>Begun by <b>${trial.user}</b> on ${trial.node}.</p>
      ${trial.files?.length ? trialFiles(trial.files) : fileList(trial.changed, 'Nothing has changed yet.')}
      <footer>
        <button @click=${event => end('undo', event)}>Undo them now</button>
        <button class="primary" @click=${event => end('confirm', event)}>Keep them</button>
      </footer>
    </section>`;
}

function trialFiles(files) {
  return html`<ul class="differing">${files.map(({ path, changedBy, reverted, reason }) => html`
    <li><a href=${address('files', path)}>${pathText(path)}</a>${changedBy.length ? `, changed by ${changedBy.join(', ')}` : ''}:
      ${reverted ? 'will be reverted' : `will stay (${reason})`}</li>`)}</ul>`;
}

async function end(action, click) {
  if (click.detail > 1) {
    return; // the second half of a double click
  }
  try {
    const { user, kept } = await order('trial', { action });
    tell(`The trial of ${user} has ended: ${kept ? 'all changes are kept' : 'the cluster log lists what was reverted'}.`);
  } catch (problem) {
    report(problem);
  }
}

/** The comparison with the directory of --baseline; nothing without that option. */
export function baselineCard(baseline) {
  if (!baseline) {
    return nothing;
  }
  const { directory, differing, trouble } = baseline;
  return html`
    <section class="card baseline" aria-label="Baseline">
      <h2>${differing?.length ? `${counted(differing.length, 'file')} not as in` : 'Compared with'} ${directory}</h2>
      ${differing ? fileList(differing, 'Nothing differs.') : html`<p class="empty">${trouble || 'Comparing…'}</p>`}
    </section>`;
}

/** What the configuration names and does not exist; nothing if it is in order. */
export function findingsCard(check) {
  const card = content => html`<section class="card findings" aria-label="Findings in the configuration">${content}</section>`;
  return check.answer?.findings.length || (check.problem && !check.problem.isSilence) ? card(shown(check, findingList)) : nothing;
}

function findingList({ findings }) {
  const hintCount = findings.filter(({ hint }) => hint).length;
  const counts = [[findings.length - hintCount, 'finding'], [hintCount, 'hint']].filter(([count]) => count > 0);
  return html`
    <h2>${counts.map(([count, noun]) => counted(count, noun)).join(' and ')} in the configuration</h2>
    <ul class="differing">${findings.map(finding => html`<li>${finding.hint ? 'Hint: ' : ''}${placeLinks(finding)}: ${finding.text}</li>`)}</ul>`;
}

/** The place of a finding leads to its file, or to each of its guests. */
function placeLinks({ place, path, guests }) {
  if (path) {
    return html`<a href=${address('files', path, { show: 'content' })}>${place}</a>`;
  }
  return place.split(/(\d+)/).map(part => guests.includes(Number(part)) ? html`<a href=${address('changes', '', { about: part })}>${part}</a>` : part);
}

function fileList(paths, none) {
  return paths.length
    ? html`<ul class="differing">${paths.map(path => html`<li><a href=${address('files', path)}>${pathText(path)}</a></li>`)}</ul>`
    : html`<p class="empty">${none}</p>`;
}
