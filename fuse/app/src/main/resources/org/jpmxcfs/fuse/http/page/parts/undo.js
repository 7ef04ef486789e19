/** Takes one change back, after a preview, and says what really happened. */
import { html, nothing } from '../lib/lit-html.js';
import { counted } from '../text.js';
import { propose } from './proposal.js';

/** The button that proposes to undo a change of /changes. */
export function undoButton({ index, changeName }) {
  const id = changeName ?? index;
  const done = `Change ${id} is undone`;
  const request = {
    name: 'undo',
    body: { change: index },
    title: `Undo change ${id}`,
    verb: 'Undo',
    stepsOf: preview => preview.items,
    describe,
    outcomeOf: report => ({ text: outcome(done, report), isGood: report.done }),
    done: `${done}.`,
  };
  return html`<button class="undo" aria-label="Undo change ${id}" @click=${() => propose(request)}>Undo…</button>`;
}

function outcome(success, { done, written, remarks, remaining, trouble }) {
  if (done) {
    return `${[success, ...remarks].join('; ')}.`;
  }
  return trouble
    ? `${written.length ? `Stopped after ${counted(written.length, 'file')}` : 'Not undone'}: ${trouble}`
    : `The undo was written, but does not repair all: ${remaining.join('; ')}`;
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
