/** The moment at which the tree is shown: a slider over all entries that are kept, or a time. */
import { html, nothing, render } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';
import { ask } from '../api.js';
import { follow } from '../live.js';
import { oncePerFrame, onceQuiet } from '../pace.js';
import { address, current, go } from '../route.js';
import { moment } from '../text.js';
import { isOutdated } from './banner.js';
import { person } from './changes.js';
import { editOf } from './edits.js';
import { report, tell } from './notice.js';

const QUIET_MILLIS = 120;

/** Opens the slider in `place`; returns a function that shows where an address leads. */
export function openMoment(place, signal) {
  const state = { first: 1, last: 1, start: undefined, index: undefined, change: undefined };
  const draw = oncePerFrame(() => render(bar(state, on), place), signal);

  const goTo = index => {
    const { path } = current();
    go(address('files', path, { at: index < state.last ? index : undefined }), { replace: true });
  };
  const goSoon = onceQuiet(goTo, QUIET_MILLIS, signal);
  const on = {
    slide: event => {
      state.index = Number(event.target.value);
      goSoon(state.index);
      draw();
    },
    pick: event => {
      const at = new Date(event.target.value);
      if (!Number.isNaN(at.getTime())) {
        ask('tree', { at: at.toISOString(), limit: 1 }, signal).then(({ index, warnings = [] }) => {
          warnings.forEach(warning => tell(warning, 'bad'));
          goTo(index);
        }, report);
      }
    },
    step: count => () => goTo((state.index ?? state.last) + count),
    now: () => goTo(state.last),
  };

  ask('status', {}, signal).then(({ journal }) => {
    const start = Date.now() - journal.ageSeconds * 1000;
    Object.assign(state, { start, first: journal.firstIndex, last: Math.max(state.last, journal.lastIndex) });
    draw();
  }, report);
  follow('change', change => {
    state.last = change.index;
    draw();
  }, signal);
  follow('condition', draw, signal);

  return async ({ at }) => {
    state.index = at && Number(at);
    state.change = undefined;
    draw();
    if (at) {
      const { changes } = await ask('history', { before: state.index + 1, limit: 1, edits: true }, signal);
      state.change = changes[0] ?? null;
      draw();
    }
  };
}

function bar({ first, last, start, index, change }, on) {
  const isPast = index !== undefined;
  const newest = isOutdated() ? 'Last known state' : 'Now';
  return html`
    <div class="moment ${isPast ? 'past' : ''}">
      <button @click=${on.step(-1)} ?disabled=${(index ?? last) <= first} aria-label="One entry back">‹</button>
      <div class="scale">
        <input type="range" aria-label="The tree as it was" min=${first} max=${last} .value=${live(String(index ?? last))} @input=${on.slide}>
        <time>${start ? moment(start) : nothing}</time> <span>${newest.toLowerCase()}</span>
      </div>
      <button @click=${on.step(1)} ?disabled=${!isPast} aria-label="One entry on">›</button>
      <output>${isPast ? then(index, start, change) : html`<b>${newest}</b> <span class="quiet">slide to see the tree as it was</span>`}</output>
      <input type="datetime-local" aria-label="The tree as it was at a time" @change=${on.pick}>
      ${isPast ? html`<button class="now" @click=${on.now}>Back to ${newest.toLowerCase()}</button>` : nothing}
    </div>`;
}

/** What is known of a moment: its last change; undefined while that is asked, null before the first one. */
function then(index, start, change) {
  if (change === null && start) {
    return html`<b>${moment(start)}</b> <span class="quiet">where the history begins</span>`;
  }
  if (!change) {
    return html`<b>Entry ${index}</b>`;
  }
  const { timeMillis, word, path } = editOf(change);
  return html`<b>${moment(timeMillis)}</b> <span class="quiet">${path} ${word} by ${person(change)}</span>`;
}
