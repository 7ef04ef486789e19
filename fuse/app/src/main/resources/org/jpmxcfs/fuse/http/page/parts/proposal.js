/** The dialog for a request that changes the cluster. It shows the preview, sends the request, and reports the outcome. */
import { html, nothing } from '../lib/lit-html.js';
import { answerTo, redraw } from '../answers.js';
import { order } from '../api.js';
import { sentence } from '../text.js';
import { tell } from './notice.js';
import { shown } from './waiting.js';

const CONFLICT = 409;
const UNAVAILABLE = 503;
const LOOK_AGAIN_MILLIS = 2_000;
const ANSWER_WITHIN_MILLIS = 60_000;

const dialog = document.getElementById('dialog');

/** The open proposal: `request` as given; `sentPlan` once it is confirmed; and the `problem` of that request. */
let open;

dialog.addEventListener('close', () => {
  if (!dialog.open) {
    open = undefined;
    redraw();
  }
});
addEventListener('hashchange', () => dialog.close()); // Back leads away from what it is about

/**
 * Opens the dialog. The request has:
 * - `name` and `body`: its route, and what it sends;
 * - `title` and `verb`: the words of the heading and the button;
 * - `stepsOf(preview)`: what it would do; `describe(preview)`: the same for people;
 * - `outcomeOf(answer)`: `text` and `isGood`; `done`: the text for a success that is only seen afterwards.
 */
export function propose(request) {
  open = { request };
  dialog.showModal();
  redraw();
}

/** The content of the dialog. */
export function proposal() {
  if (!open) {
    return nothing;
  }
  const { request, sentPlan, problem } = open;
  const isSending = sentPlan !== undefined && !problem;
  const preview = isSending ? {} : previewOf(open);
  const steps = preview.answer && !preview.problem ? request.stepsOf(preview.answer) : undefined;
  if (problem && steps?.length === 0) {
    finish(open, request.done, true);
  }
  const canConfirm = steps?.length > 0 && !steps.some(step => step.trouble);
  return html`
    <h2 id="proposal">${request.title}</h2>
    ${problem ? html`<p class="notice bad" role="alert">${afterFailure(open, preview)}</p>` : nothing}
    <div class="actions">${isSending ? html`<p>Waiting for the outcome…</p>` : shown(preview, request.describe)}</div>
    <footer>
      <button @click=${() => dialog.close()}>${canConfirm && !problem ? 'Cancel' : 'Close'}</button>
      ${canConfirm ? html`<button class="primary" @click=${() => carryOut(request, preview.answer.plan)}>${request.verb}</button>` : nothing}
    </footer>`;
}

/** A preview is not refreshed while the user reads it. After a lost answer it is polled, which reveals the outcome. */
function previewOf({ request: { name, body }, sentPlan, problem }) {
  const pace = isLost(problem) ? { everyMillis: LOOK_AGAIN_MILLIS } : { isFixed: true };
  return answerTo(name, { ...body, dryRun: true }, { ...pace, key: sentPlan, read: order });
}

/** Whether the node may have carried out a request that has failed. It refuses with 503 before it writes. */
function isLost(problem) {
  return problem?.isTemporary === true && problem.status !== UNAVAILABLE;
}

function afterFailure({ sentPlan, problem }, { answer, problem: ofPreview }) {
  if (!isLost(problem)) {
    return problem.status === CONFLICT ? 'The files have changed since the preview. This is the new one.' : problem.message;
  }
  const failure = problem.isSilence ? 'The answer was lost.' : sentence(problem.message);
  if (!answer || ofPreview) {
    return `${failure} The outcome is unknown. ${ofPreview?.isTemporary === false ? 'The list of changes shows it.' : 'The node is being asked.'}`;
  }
  return `${failure} ${answer.plan === sentPlan ? 'Nothing has been written so far.' : 'This is still to be done.'}`;
}

async function carryOut(request, plan) {
  const sent = { request, sentPlan: plan };
  open = sent;
  redraw();
  try {
    const answer = await order(request.name, { ...request.body, plan }, AbortSignal.timeout(ANSWER_WITHIN_MILLIS));
    const { text, isGood } = request.outcomeOf(answer);
    finish(sent, text, isGood);
  } catch (problem) {
    sent.problem = problem;
    if (open !== sent) {
      open = sent; // it was closed meanwhile
      dialog.showModal();
    }
    redraw();
  }
}

function finish(proposed, text, isGood) {
  tell(text, isGood ? 'good' : 'bad');
  if (open === proposed) {
    dialog.close();
  }
}
