/** What all answers of the node have in common: they take time, fail, warn, and have further pages. */
import { html, nothing } from '../lib/lit-html.js';
import { PAGE } from '../answers.js';
import { sentence } from '../text.js';
import { isSilent } from './banner.js';

/**
 * What `show` makes of an answer, below its warnings; else why there is nothing to see.
 *
 * @param question see `answerTo`
 */
export function shown({ answer, problem }, show) {
  const isInBanner = problem?.isSilence && isSilent();
  const failure = problem && !isInBanner ? failed(problem) : nothing;
  if (answer === undefined || (problem && !problem.isTemporary)) {
    return failure === nothing ? html`<p class="empty waiting">Waiting for the node…</p>` : failure;
  }
  return html`${failure}${warnings(answer)}${show(answer)}`;
}

function failed({ isTemporary, message }) {
  return html`<p class="failure">${isTemporary ? `This cannot be read now: ${message}` : message}</p>`;
}

/** Warnings of the node. While it does not record, the last one says so, and the banner shows that. */
function warnings({ warnings: all = [], whyNotRecording }) {
  return all.slice(0, whyNotRecording ? -1 : undefined).map(text => html`<p class="notice warning">${sentence(text)}</p>`);
}

/** What `show` makes of a list; a sentence if it is empty. */
export function listed(list, show, none) {
  return list.length ? show(list) : html`<p class="empty">${none}</p>`;
}

/** The number of rows that a value of the URL requests. */
export function rowsOf(value) {
  return /^[1-9]\d*$/.test(value) ? Number(value) : PAGE;
}

/** The button below an answer of `listOf` that has a further page. It passes the new number of rows to `extend`. */
export function moreButton({ next, rows, isGrowing }, label, extend) {
  return next ? html`<button class="more" @click=${() => extend(rows + PAGE)}>${isGrowing ? 'Loading…' : label}</button>` : nothing;
}
