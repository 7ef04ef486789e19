/** Short messages above the content, read aloud by screen readers. */
import { html, render } from '../lib/lit-html.js';
import { keepPlace } from '../login-place.js';

const SHOWN_MILLIS = 8_000;

const place = document.getElementById('notices');
const notices = new Map(); // by what they are about: one at a time of each

/** Shows a message for some seconds. */
export function tell(text, kind = 'good') {
  show(text, text, kind);
  setTimeout(() => withdraw(text), SHOWN_MILLIS);
}

/** Shows a message until it is withdrawn. */
export function show(about, text, kind = 'bad') {
  notices.set(about, { text, kind });
  draw();
}

/** Takes a message away. */
export function withdraw(about) {
  notices.delete(about);
  draw();
}

/** Says why something could not be done. What was given up on purpose is no news. */
export function report(problem) {
  if (problem.name === 'AbortError') {
    return;
  }
  if (problem.status === 401) {
    keepPlace(location.hash);
    location.assign('/login');
    return;
  }
  if (problem.status === undefined) {
    throw problem; // a fault of this page: it belongs into the console
  }
  tell(problem.message, 'bad');
}

function draw() {
  render([...notices.values()].map(({ text, kind }) => html`<p class="notice ${kind}">${text}</p>`), place);
}
