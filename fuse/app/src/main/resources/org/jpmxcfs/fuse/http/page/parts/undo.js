/** Takes one change back, after a preview, and says what really happened. */
import { html, nothing } from '../lib/lit-html.js';
import { order } from '../api.js';
import { counted } from '../text.js';
import { propose } from './dialog.js';
import { report, tell } from './notice.js';

const REFUSED = 409;

/** The button that proposes to undo a change of /changes. */
export function undoButton({ index, changeName }) {
  const change = { index, id: changeName ?? index };
  const open = async ({ currentTarget: button }) => {
    button.disabled = true;
    try {
      await proposeUndo(change);
    } finally {
      button.disabled = false;
    }
  };
  return html`<button class="undo" aria-label="Undo change ${change.id}" @click=${open}>Undo…</button>`;
}

async function proposeUndo(change) {
  try {
    const preview = await order('undo', { change: change.index, dryRun: true });
    propose(close => page(change, describe(preview), preview.items.length > 0 && (() => carryOut(change, preview.plan, close)), close));
  } catch (problem) {
    if (problem.status === REFUSED) {
      propose(close => page(change, html`<p class="notice bad">${problem.message}</p>`, false, close));
    } else {
      report(problem);
    }
  }
}

async function carryOut(change, plan, close) {
  close();
  try {
    const { done, written, remarks, remaining, trouble } = await order('undo', { change: change.index, plan });
    if (done) {
      tell([`Change ${change.id} is undone`, ...remarks].join('; ')  + '.');
    } else if (!trouble) {
      tell(`The undo was written, but does not repair all: ${remaining.join('; ')}`, 'bad');
    } else {
      tell(`${written.length ? `Stopped after ${counted(written.length, 'file')}` : 'Not undone'}: ${trouble}`, 'bad');
    }
  } catch (problem) {
    report(problem);
  }
}

function page(change, content, confirm, close) {
  return html`
    <h2 id="proposal">Undo change ${change.id}</h2>
    <div class="actions">${content}</div>
    <footer>
      <button @click=${close}>${confirm ? 'Cancel' : 'Close'}</button>
      ${confirm ? html`<button class="primary" autofocus @click=${confirm}>Undo</button>` : nothing}
    </footer>`;
}

function describe({ items, notes, findings }) {
  if (items.length === 0) {
    return html`<p>Nothing to do: the settings are as before this change.</p>`;
  }
  return html`
    ${items.map(({ object, what, difference }) => html`
      <p><b>${object}</b> ${what}</p>
      ${difference.length ? html`<pre>${difference.join('\n')}</pre>` : nothing}`)}
    ${notes.map(note => html`<p>Note: ${note}</p>`)}
    ${findings.map(finding => html`<p class="notice bad">New finding: ${finding}</p>`)}`;
}
