/** Refreshes the answers of the page at each event of the cluster. A hidden tab sends no requests. */
import { redraw, renewAnswers } from './answers.js';

const RETRY_MILLIS = 3_000;

let stream;
let retry;
let isLost = false;

/** Whether the event stream is disconnected. */
export function isStreamLost() {
  return isLost;
}

/** Follows the events of the node while the tab is visible. */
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
