/** The tree, now or at a moment, and what happened at the path that is chosen in it. */
import { html, render } from '../lib/lit-html.js';
import { openMoment } from '../parts/moment.js';
import { openPlace } from '../parts/place.js';
import { openTree } from '../parts/tree.js';

/** Opens the files in `place`; returns a function that shows where an address leads. */
export function openFiles(place, signal) {
  render(html`<div class="when"></div><nav class="tree card" aria-label="Tree"></nav><article class="card"></article>`, place);
  const [when, tree, article] = place.children;
  const parts = [openMoment(when, signal), openTree(tree, signal), openPlace(article, signal)];
  return route => {
    place.classList.toggle('chosen', route.path !== '');
    parts.forEach(turnTo => turnTo(route));
  };
}
