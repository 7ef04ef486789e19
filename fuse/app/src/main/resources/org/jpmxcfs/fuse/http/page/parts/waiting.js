/** Lists that are not there yet, and lists of nothing. */
import { html } from '../lib/lit-html.js';

/** What `show` makes of a list; else why there is nothing to see. */
export function listed(list, show, nothing) {
  if (!list) {
    return html`<p class="empty waiting">Reading the journal…</p>`;
  }
  return list.length ? show(list) : html`<p class="empty">${nothing}</p>`;
}
