/** Short messages above the content, read aloud by screen readers. */
import { html, render } from '../lib/lit-html.js';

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
  tell(problem.message, 'bad');
}

function draw() {
  render([...notices].map(([text, kind]) => html`<p class="notice ${kind}">${text}</p>`), place);
}
