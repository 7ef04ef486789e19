/** Brings a file or directory back as it was, after showing exactly what that changes. */
import { html } from '../lib/lit-html.js';
import { counted } from '../text.js';
import { pathText } from './changes.js';
import { diff } from './diff.js';
import { propose } from './proposal.js';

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

function outcomeOf({ actions, remarks }) {
  const failed = actions.filter(action => action.trouble);
  const made = `${counted(actions.length - failed.length, 'change')} made`;
  return failed.length
    ? { text: `Not restored: ${failed.map(({ path, trouble }) => `${path}: ${trouble}`).join('; ')} (${made}).`, isGood: false }
    : { text: `${[`Restored: ${made}`, ...remarks].join('; ')}.`, isGood: true };
}

function describe({ actions, keptReasons, notes }) {
  return html`
    <p>${actions.length ? `This makes ${counted(actions.length, 'change')}.` : 'Nothing to do: it is like that now.'}</p>
    ${actions.map(step)}
    ${Object.entries(keptReasons).map(([path, reason]) => html`<p>${pathText(path)} is kept: ${reason}</p>`)}
    ${notes.map(note => html`<p>Note: ${note}</p>`)}`;
}

function step({ kind, path, trouble, difference }) {
  if (trouble) {
    return html`<p class="notice bad">${path}: ${trouble}</p>`;
  }
  return difference
    ? diff(difference)
    : html`<p><span class="mark created">${kind}</span> ${pathText(path)}</p>`;
}
