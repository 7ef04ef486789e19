/** Short messages above the content, read aloud by screen readers. */
import { html, render } from '../lib/lit-html.js';
import { keepPlace } from '../login-place.js';

const SHOWN_MILLIS = 8_000;

const place = document.getElementById('notices');
const notices = new Map(); // the kind of each text

/** Shows a message for some seconds. */
export function tell(text, kind = 'good') {
  notices.set(text, kind);
  draw();
  setTimeout(() => {
    notices.delete(text);
    draw();
  }, SHOWN_MILLIS);
}

/** Says why something could not be done. */
export function report(problem) {
  const reason = reasonOf(problem);
  if (reason) {
    tell(reason, 'bad');
  }
}

/** Why something could not be done. Empty if it was given up on purpose, or if the login page opens instead. */
export function reasonOf(problem) {
  if (problem.name === 'AbortError') {
    return '';
  }
  if (problem.status === 401) {
    keepPlace(location.hash);
    location.assign('/login');
    return '';
  }
  if (problem.status === undefined) {
    throw problem; // a fault of this page: it belongs into the console
  }
  return problem.message;
}

function draw() {
  render([...notices].map(([text, kind]) => html`<p class="notice ${kind}">${text}</p>`), place);
}
