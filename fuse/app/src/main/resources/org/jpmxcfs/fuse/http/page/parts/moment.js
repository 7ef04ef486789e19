/** The moment at which the tree is shown: a slider that stops after each change, or a time. */
import { html, nothing } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';
import { answerTo, redraw } from '../answers.js';
import { amend } from '../route.js';
import { moment } from '../text.js';
import { isSilent, whyNotRecording } from './banner.js';
import { momentOf, summaryText } from './changes.js';
import { timeField } from './fields.js';

/** The entry that the slider was moved to, and whether forwards, until the node has named the change there. */
let moved;

addEventListener('hashchange', () => (moved = undefined));

function goTo(at) {
  amend({ at, from: undefined, to: undefined, rows: undefined });
}

/** The bar for the moment `at` of the URL. */
export function momentBar(at) {
  const { answer: { start, last } = {} } = answerTo('moment');
  const { answer: here } = answerTo('moment', { at });
  const index = moved?.index ?? Math.min(last, here?.index ?? Number(at));
  const moveTo = target => {
    moved = { index: target, isForward: target > index };
    redraw();
  };
  const { answer: there } = moved ? answerTo('moment', { at: moved.index }, { isFixed: true }) : {};
  if (there) {
    const stop = moved.isForward ? there.following : there.previous;
    queueMicrotask(() => goTo(stop < last ? stop : undefined));
  }
  const newest = isSilent() || whyNotRecording() ? 'Last known state' : 'Now';
  const position = Number.isNaN(index) ? last ?? 0 : index;
  return html`
    <div class="moment ${at ? 'past' : ''}">
      <button @click=${() => moveTo(index - 1)} ?disabled=${!(index > start?.index)} aria-label="One change back">‹</button>
      <div class="scale">
        <input type="range" aria-label="The tree as it was" ?disabled=${!start} min=${start?.index ?? 0} max=${last ?? 0}
          .value=${live(String(position))} @input=${event => moveTo(Number(event.target.value))}>
        <time>${start?.timeMillis ? moment(start.timeMillis) : 'start'}</time> <span>${newest.toLowerCase()}</span>
      </div>
      <button @click=${() => moveTo(Math.min(last, index + 1))} ?disabled=${!at || Number.isNaN(index)} aria-label="One change on">›</button>
      <output>${at ? then(here) : html`<b>${newest}</b> <span class="quiet">slide to see the tree as it was</span>`}</output>
      <label>At ${timeField('at', /^\d+$/.test(at) ? '' : at, 'start', goTo)}</label>
      ${at ? html`<button class="now" @click=${() => goTo(undefined)}>Back to ${newest.toLowerCase()}</button>` : nothing}
    </div>`;
}

/** The last change at a moment. */
function then(here) {
  if (!here) {
    return nothing;
  }
  return here.change
    ? html`<b>${momentOf(here.change)}</b> <span class="quiet">${summaryText(here.change)}</span>`
    : html`<b>Before the first recorded change</b>`;
}
