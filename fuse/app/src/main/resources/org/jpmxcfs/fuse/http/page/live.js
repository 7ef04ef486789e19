/** Renews the answers of the page when something happens in the cluster. A page that nobody sees asks for nothing. */
import { redraw, renewAnswers } from './answers.js';

const RETRY_MILLIS = 3_000;

let stream;
let retry;
let isLost = false;

/** Whether the stream of events has broken off. */
export function isStreamLost() {
  return isLost;
}

/** Follows the events of the node while the page is seen. */
export function followEvents() {
  document.addEventListener('visibilitychange', connect);
  connect();
}

function connect() {
  stream?.close();
  clearTimeout(retry);
  renewAnswers();
  if (document.hidden) {
    return;
  }
  stream = new EventSource('/api/v1/watch?edits=true');
  for (const type of ['open', 'change', 'log', 'gap']) {
    stream.addEventListener(type, renewAnswers);
  }
  stream.onopen = () => takeLost(false);
  stream.onerror = () => {
    takeLost(true);
    retry = setTimeout(connect, RETRY_MILLIS); // after a refusal, the browser would not try again
    stream.close();
  };
}

function takeLost(lost) {
  isLost = lost;
  redraw();
}
