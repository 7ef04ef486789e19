/** Brings a file or directory back as it was, after showing exactly what that changes. */
import { html, nothing } from '../lib/lit-html.js';
import { order } from '../api.js';
import { counted } from '../text.js';
import { pathText } from './changes.js';
import { propose } from './dialog.js';
import { diff } from './diff.js';
import { report, tell } from './notice.js';

/**
 * Asks whether to bring `path` back as it was after entry `at`.
 *
 * @param when that moment in words
 * @param withPrivate whether the user has asked to see secrets
 */
export async function proposeRestore(path, at, when, withPrivate) {
  const wanted = { path, at: String(at) };
  try {
    const proposal = await order('restore', { ...wanted, dryRun: true, withPrivate });
    propose(close => page({ path, when }, proposal, () => carryOut(wanted, proposal.plan, close), close));
  } catch (problem) {
    report(problem);
  }
}

async function carryOut(wanted, plan, close) {
  close();
  try {
    const { actions, remarks } = await order('restore', { ...wanted, plan });
    const failed = actions.filter(action => action.trouble);
    if (failed.length) {
      const made = counted(actions.length - failed.length, 'change');
      tell(`Not restored: ${failed.map(({ path, trouble }) => `${path}: ${trouble}`).join('; ')} (${made} made).`, 'bad');
    } else {
      tell([`Restored: ${counted(actions.length, 'change')} made`, ...remarks].join('; ') + '.');
    }
  } catch (problem) {
    report(problem);
  }
}

function page({ path, when }, { actions, keptReasons, notes }, confirm, close) {
  const troubles = actions.filter(action => action.trouble);
  const heading = actions.length ? `This makes ${counted(actions.length, 'change')}` : 'Nothing to do: it is like that now';
  return html`
    <h2 id="proposal">Restore ${pathText(path)} as of ${when}</h2>
    <p>${heading}.</p>
    <div class="actions">${actions.map(step)}${Object.entries(keptReasons).map(kept)}${notes.map(note => html`<p>Note: ${note}</p>`)}</div>
    <footer>
      <button @click=${close}>Cancel</button>
      ${actions.length ? html`<button class="primary" autofocus ?disabled=${troubles.length > 0} @click=${confirm}>Restore</button>` : nothing}
    </footer>`;
}

function kept([path, reason]) {
  return html`<p>${pathText(path)} is kept: ${reason}</p>`;
}

function step({ kind, path, trouble, difference }) {
  if (trouble) {
    return html`<p class="notice bad">${path}: ${trouble}</p>`;
  }
  return difference
    ? diff(difference)
    : html`<p><span class="mark created">${kind}</span> ${pathText(path)}</p>`;
}
