/** The banner of all views. It says why they may be out of date: the node does not answer, or does not record. */
import { html, nothing, render } from '../lib/lit-html.js';
import { ask } from '../api.js';
import { announce, follow } from '../live.js';
import { repeatedly } from '../pace.js';
import { reasonOf } from './notice.js';

const LOOK_AGAIN_MILLIS = 3_000;

/** A request to a host that is off may wait for minutes, and the event stream notices nothing. */
const ANSWER_WITHIN_MILLIS = 10_000;

const SILENT = 'This node does not answer.';

const place = document.getElementById('banner');
const state = { isStreamLost: false, failure: '', whyNotRecording: '' };
let shownText = '';

/** Whether the node does not answer now. */
export function isSilent() {
  return state.isStreamLost || state.failure !== '';
}

/** Whether the views may lack the newest changes. The event `condition` announces each change of the banner. */
export function isOutdated() {
  return shownText !== '';
}

/** Keeps the banner up to date until `signal` is aborted. */
export function openBanner(signal) {
  follow('lost', () => take({ isStreamLost: true }), signal);
  follow('found', () => take({ isStreamLost: false }), signal);
  repeatedly(look, LOOK_AGAIN_MILLIS, signal);
}

async function look() {
  const { failure, whyNotRecording: before } = state;
  try {
    const { whyNotRecording = '' } = await ask('status', {}, AbortSignal.timeout(ANSWER_WITHIN_MILLIS));
    take({ failure: '', whyNotRecording });
    if (failure || (before && !whyNotRecording)) {
      announce('gap'); // the lists that have failed meanwhile are read again
    }
  } catch (problem) {
    take({ failure: problem.status ? reasonOf(problem) : SILENT });
  }
}

function take(news) {
  Object.assign(state, news);
  const [heading, detail] = words();
  if (heading + detail !== shownText) {
    shownText = heading + detail;
    render(heading ? html`<p class="notice"><b>${heading}</b> ${detail}</p>` : nothing, place);
    announce('condition');
  }
}

function words() {
  if (isSilent()) {
    const reason = ['', SILENT].includes(state.failure) ? '' : ` (${state.failure})`;
    return [SILENT, `The web UI shows the last known state, and goes on when the node answers${reason}.`];
  }
  return state.whyNotRecording
    ? ['Nothing is recorded now, so the newest changes may be missing:', `${state.whyNotRecording}.`]
    : ['', ''];
}
