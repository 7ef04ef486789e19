/** The parts of the report that an undo and a restore have in common. */
import { html, nothing } from '../lib/lit-html.js';
import { pathText } from './changes.js';

/** What stays and why, the notes, the new findings, and the moment that was understood. */
export function caveats({ keptReasons, notes, findings, understood }) {
  return html`
    ${Object.entries(keptReasons).map(([path, reason]) => html`<p>${pathText(path)} is kept: ${reason}</p>`)}
    ${notes.map(note => html`<p>Note: ${note}</p>`)}
    ${findings.map(finding => html`<p class="notice bad">New finding: ${finding}</p>`)}
    ${understood ? html`<p>${understood}</p>` : nothing}`;
}

/** The outcome of a plan that was carried out in full. It is no plain success if a file was kept. */
export function success(text, { kept, remarks }) {
  const exception = kept.length ? [`not changed: ${kept.join(', ')}`] : [];
  return { text: `${[text, ...exception, ...remarks].join('; ')}.`, isGood: kept.length === 0 };
}
