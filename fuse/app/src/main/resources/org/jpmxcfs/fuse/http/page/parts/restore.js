/** Brings a file or directory back as it was, after showing exactly what that changes. */
import { html } from '../lib/lit-html.js';
import { counted } from '../text.js';
import { pathText } from './changes.js';
import { diff } from './diff.js';
import { propose } from './proposal.js';
import { caveats, success } from './report.js';

/**
 * Asks whether to bring `path` back as it was at a moment.
 *
 * @param when that moment in words
 * @param withPrivate whether the user has asked to see secrets
 */
export function proposeRestore(path, at, when, withPrivate) {
  propose({
    name: 'restore',
    body: { path, at: String(at), withPrivate },
    title: html`Restore ${pathText(path)} as of ${when}`,
    verb: 'Restore',
    stepsOf: preview => preview.actions,
    describe,
    outcomeOf,
    done: 'Restored.',
  });
}

function outcomeOf(report) {
  const failed = report.actions.filter(action => action.trouble);
  const made = `${counted(report.actions.length - failed.length, 'change')} made`;
  return failed.length
    ? { text: `Not restored: ${failed.map(({ path, trouble }) => `${path}: ${trouble}`).join('; ')} (${made}).`, isGood: false }
    : success(`Restored${report.kept.length ? ' in part' : ''}: ${made}`, report);
}

function describe(report) {
  const { actions, kept, notes } = report;
  const nothingToDo = kept.length || notes.length
    ? 'Nothing to do: it differs only in parts that this restore keeps.'
    : 'Nothing to do: it is like that now.';
  return html`
    <p>${actions.length ? `This makes ${counted(actions.length, 'change')}.` : nothingToDo}</p>
    ${actions.map(step)}
    ${caveats(report)}`;
}

function step({ kind, path, trouble, difference }) {
  if (trouble) {
    return html`<p class="notice bad">${path}: ${trouble}</p>`;
  }
  return difference
    ? diff(difference)
    : html`<p><span class="mark created">${kind}</span> ${pathText(path)}</p>`;
}
