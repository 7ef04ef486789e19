/** The banner of all views. It says why they may be out of date: the node does not answer, or does not record. */
import { html, nothing } from '../lib/lit-html.js';
import { answerTo } from '../answers.js';
import { isStreamLost } from '../live.js';

const LOOK_AGAIN_MILLIS = 2_000;

/** The event stream does not notice a host that is off. */
const ANSWER_WITHIN_MILLIS = 10_000;

/** The status of the node; see `answerTo`. */
export function nodeStatus() {
  return answerTo('status', {}, { everyMillis: LOOK_AGAIN_MILLIS, withinMillis: ANSWER_WITHIN_MILLIS });
}

/** Whether the node does not answer now. */
export function isSilent() {
  return isStreamLost() || nodeStatus().problem !== undefined;
}

/** Why the node does not record; undefined while it does. */
export function whyNotRecording() {
  return nodeStatus().answer?.whyNotRecording;
}

/** The banner; nothing while the views are up to date. */
export function banner() {
  const notice = (heading, detail) => html`<p class="notice"><b>${heading}</b> ${detail}.</p>`;
  const { problem } = nodeStatus();
  if (isSilent()) {
    const reason = problem && !problem.isSilence ? ` (${problem.message})` : '';
    return notice('This node does not answer.', `The web UI shows the last known state, and goes on when the node answers${reason}`);
  }
  return whyNotRecording() ? notice('Nothing is recorded now, so the newest changes may be missing:', whyNotRecording()) : nothing;
}
