/**
 * The answers of the node that the page shows. The page is a function of its URL and of these answers.
 *
 * A view calls `answerTo` while it is drawn. The first call sends the request, and its answer draws the page again. The
 * answer is kept up to date until a drawing no longer calls for it; then it is dropped, and its request is aborted. So no
 * view can show the answer to another question than its own.
 */
import { ask, Problem } from './api.js';

/** The rows of a list at first, and how many more each click adds. */
export const PAGE = 200;

const PAGE_MAX = 1_000;
const TYPING_MILLIS = 200;
const RETRY_MILLIS = 3_000;

/** A request to a host that is off may wait for minutes. The node itself gives up after 40 s. */
const ANSWER_WITHIN_MILLIS = 45_000;

/** The pause between two requests for one answer. It is longer if both were slow, so that the node is mostly idle. */
const REST_MILLIS_MIN = 500;
const RESTS_PER_REQUEST = 2;

const questions = new Map();
let called = new Set();
let drawPage;
let plannedFrame;
let typedMillis = -Infinity;

/** One request, with its last `answer` or `problem`. */
class Question {
  answer;
  problem;
  rows;
  #read;
  #options;
  #dropping = new AbortController();
  #timer;
  #dueMillis = Infinity;
  #restedMillis = typedMillis + TYPING_MILLIS;
  #tookMillis = 0;
  #isRunning = false;

  constructor(read, options) {
    this.#read = read;
    this.#options = options;
    this.rows = options.rows;
    this.renewIn(0);
  }

  /** Whether a change in the cluster can change the answer. */
  get isFollowing() {
    return !this.#options.isFixed && !this.#options.everyMillis;
  }

  /** Repeats the request after a delay at the latest. Further calls never postpone that. */
  renewIn(millis) {
    this.#dueMillis = Math.min(this.#dueMillis, performance.now() + millis);
    clearTimeout(this.#timer);
    if (!this.#isRunning && !this.#dropping.signal.aborted && this.#dueMillis < Infinity) {
      this.#timer = setTimeout(() => this.#run(), Math.max(this.#dueMillis, this.#restedMillis) - performance.now());
    }
  }

  drop() {
    this.#dropping.abort();
    clearTimeout(this.#timer);
  }

  async #run() {
    if (document.hidden) {
      return; // it stays due
    }
    const { everyMillis = Infinity, withinMillis = ANSWER_WITHIN_MILLIS } = this.#options;
    const startMillis = performance.now();
    this.#isRunning = true;
    this.#dueMillis = Infinity;
    try {
      this.answer = await this.#read(AbortSignal.any([this.#dropping.signal, AbortSignal.timeout(withinMillis)]), this.rows);
      this.problem = undefined;
    } catch (problem) {
      if (!(problem instanceof Problem)) {
        throw problem;
      }
      this.problem = problem;
    }
    const tookMillis = this.problem?.isTemporary ? 0 : performance.now() - startMillis;
    this.#restedMillis = performance.now() + Math.max(REST_MILLIS_MIN, RESTS_PER_REQUEST * Math.min(tookMillis, this.#tookMillis));
    this.#tookMillis = tookMillis;
    this.#isRunning = false;
    this.renewIn(this.problem?.isTemporary ? Math.min(everyMillis, RETRY_MILLIS) : everyMillis);
    redraw();
  }
}

/**
 * The `answer` of a route, or the `problem` with it. Both are undefined until the node has answered; if a later request
 * fails, the answer stays beside the problem.
 *
 * Options: `everyMillis` polls, instead of following changes; `isFixed` requests only once; `withinMillis` limits the
 * wait; `key` is something else that outdates the answer; `read` replaces `ask`.
 */
export function answerTo(name, parameters = {}, options = {}) {
  const key = JSON.stringify([name, parameters, options.key]);
  if (!questions.has(key)) {
    const { read = ask } = options;
    questions.set(key, new Question((signal, rows) => read(name, parameters, signal, rows), options));
  }
  called.add(key);
  return questions.get(key);
}

/**
 * The same for the first `rows` items of a route with pages. They are in `field`; `cursor` takes the `next` of a page.
 * While more rows are being read, the answer keeps the earlier ones, and `isGrowing`.
 */
export function listOf(name, parameters, { field, cursor, rows = PAGE, ...options }) {
  const read = async (_name, _parameters, signal, count) => {
    let list = { [field]: [] };
    do {
      const limit = Math.min(PAGE_MAX, count - list[field].length);
      const page = await ask(name, { ...parameters, [cursor]: list.next, limit }, signal);
      list = { ...page, ...list, [field]: [...list[field], ...page[field]], next: page.next };
    } while (list.next && list[field].length < count);
    return { ...list, rows: count };
  };
  const question = answerTo(name, parameters, { ...options, rows, read });
  if (question.rows !== rows) {
    question.rows = rows;
    question.answer &&= { ...question.answer, isGrowing: true };
    question.renewIn(0);
  }
  return question;
}

/** Refreshes each answer that a change in the cluster can outdate. */
export function renewAnswers() {
  questions.forEach(question => question.renewIn(question.isFollowing ? 0 : Infinity));
}

/** Draws the page with a function, now and whenever its URL or an answer changes. */
export function keepDrawing(draw) {
  drawPage = draw;
  addEventListener('hashchange', drawNow);
  addEventListener('input', () => (typedMillis = performance.now()), { capture: true });
  drawNow();
}

/** Draws the page before the next frame. */
export function redraw() {
  plannedFrame ??= requestAnimationFrame(drawNow);
}

function drawNow() {
  cancelAnimationFrame(plannedFrame);
  plannedFrame = undefined;
  called = new Set();
  drawPage();
  for (const [key, question] of questions) {
    if (!called.has(key)) {
      question.drop();
      questions.delete(key);
    }
  }
}
