/** The tree, now or at a moment, and what happened at the path that is chosen in it. */
import { html } from '../lib/lit-html.js';
import { momentBar } from '../parts/moment.js';
import { place } from '../parts/place.js';
import { tree } from '../parts/tree.js';

/** The view for a URL. */
export function filesView(route) {
  return html`
    <div class="view files-view">
      <div class="when">${momentBar(route.at)}</div>
      <nav class="tree card" aria-label="Tree">${tree(route)}</nav>
      <article class="card">${place(route)}</article>
    </div>`;
}
