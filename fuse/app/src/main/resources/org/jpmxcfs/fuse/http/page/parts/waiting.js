/** Lists that are not there yet, lists that cannot be read, and lists of nothing. */
import { html, nothing } from '../lib/lit-html.js';
import { reasonOf } from './notice.js';

/**
 * What `show` makes of a list; else why there is nothing to see.
 *
 * @param failure why the last reading has failed; the list of an earlier one stays below that reason
 */
export function listed(list, show, none, failure) {
  if (failure) {
    return html`${failed(failure)}${list?.length ? show(list) : nothing}`;
  }
  if (!list) {
    return html`<p class="empty waiting">Reading the journal…</p>`;
  }
  return list.length ? show(list) : html`<p class="empty">${none}</p>`;
}

/** Why something cannot be read; nothing without a failure. */
export function failed(failure) {
  return failure ? html`<p class="failure">This cannot be read now: ${failure}</p>` : nothing;
}

/** The fields of an answer, and a field `name` with the reason if there is no answer. */
export function withFailure(name, asking) {
  return asking.then(found => ({ ...found, [name]: '' }), problem => ({ [name]: reasonOf(problem) }));
}
