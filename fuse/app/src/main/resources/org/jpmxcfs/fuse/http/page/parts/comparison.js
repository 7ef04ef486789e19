/** Two moments of a file or directory and what differs between them. Each of the two can be brought back. */
import { html, nothing } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';
import { counted } from '../text.js';
import { editText } from './changes.js';
import { diff } from './diff.js';

/**
 * The comparison.
 *
 * @param range the entries `from` and `to`, after which the two moments are
 * @param now the entry after which it is as it is now; undefined where that is not among the edits
 * @param found what /compare tells of them; undefined while it is asked
 * @param on what to do when somebody picks a moment, or wants one back
 */
export function comparison(edits, range, now, found, on) {
  return html`
    <div class="range">
      ${side('From', range.from, now, edits, index => on.pick({ ...range, from: index }), on.restore)}
      ${side('To', range.to, now, edits, index => on.pick({ ...range, to: index }), on.restore)}
    </div>
    ${found ? differences(found) : nothing}`;
}

function side(label, index, now, edits, pick, restore) {
  const isNewest = index >= now;
  const isListed = edits.some(edit => edit.index === index);
  return html`
    <div class="side">
      <label>${label}
        <select .value=${live(String(index))} @change=${event => pick(Number(event.target.value))}>
          ${edits.map(edit => html`<option value=${edit.index} ?selected=${edit.index === index}>${editText(edit)}</option>`)}
          ${isListed ? nothing : html`<option value=${index} selected>${index < edits.at(-1)?.index ? 'before all of these' : `entry ${index}`}</option>`}
        </select>
      </label>
      <button class="restore" ?disabled=${isNewest} title=${isNewest ? 'This is the newest recorded version' : nothing} @click=${() => restore(index)}>Restore…</button>
    </div>`;
}

function differences({ files, more }) {
  return html`
    ${files.length ? files.map(diff) : html`<p class="empty">Nothing differs.</p>`}
    ${more ? html`<p class="empty">${counted(more, 'further file')} differ.</p>` : nothing}`;
}
