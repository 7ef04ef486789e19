/** Takes one change back, after a preview, and says what really happened. */
import { html, nothing } from '../lib/lit-html.js';
import { counted } from '../text.js';
import { propose } from './proposal.js';
import { caveats, success } from './report.js';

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
    outcomeOf: report => report.done ? success(done, report) : { text: failure(report), isGood: false },
    done: `${done}.`,
  };
  return html`<button class="undo" aria-label="Undo change ${id}" @click=${() => propose(request)}>Undo…</button>`;
}

function failure({ written, remaining, trouble }) {
  return trouble
    ? `${written.length ? `Stopped after ${counted(written.length, 'file')}` : 'Not undone'}: ${trouble}`
    : `The undo was written, but does not repair all: ${remaining.join('; ')}`;
}

function describe(report) {
  const { items, kept } = report;
  if (items.length === 0 && kept.length === 0) {
    return html`<p>Nothing to do: the settings are as before this change.</p>`;
  }
  return html`
    ${items.map(({ object, what, difference }) => html`
      <p><b>${object}</b> ${what}</p>
      ${difference.length ? html`<pre>${difference.join('\n')}</pre>` : nothing}`)}
    ${caveats(report)}`;
}
