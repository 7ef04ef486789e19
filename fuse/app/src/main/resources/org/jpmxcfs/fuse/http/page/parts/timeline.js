/** The edits of one file or directory, the newest first; choosing one shows what it did. */
import { html, nothing } from '../lib/lit-html.js';
import { address } from '../route.js';
import { clock, day } from '../text.js';
import { author, guestText } from './changes.js';

/**
 * The time line of what is at an address.
 *
 * @param chosen the edit that is shown
 * @param isDirectory whether the edits are of different files
 * @param more reads older ones; null where there are none
 */
export function timeline(edits, route, chosen, isDirectory, more) {
  return html`
    <ol class="timeline" aria-label="Time line" @keydown=${onKey}>
      ${edits.map((edit, at) => html`
        ${day(edit.timeMillis) === day(edits[at - 1]?.timeMillis) ? nothing : html`<li class="day">${day(edit.timeMillis)}</li>`}
        <li>
          <a href=${address('files', route.path, { at: route.at, show: route.show, to: edit.index })} aria-current=${edit === chosen ? 'true' : nothing}>
            <span class="mark ${edit.word}">${edit.word}</span> <time>${clock(edit.timeMillis)}</time>
            ${isDirectory ? html`<b class="name" title=${edit.path}>${edit.path.slice(edit.path.lastIndexOf('/') + 1)}${guestText(edit.guestName)}</b>` : nothing}
            <span class="who">${author(edit)}</span>
          </a>
        </li>`)}
      ${more ? html`<li><button class="more" @click=${more}>Older</button></li>` : nothing}
    </ol>`;
}

function onKey(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const links = [...event.currentTarget.querySelectorAll('a')];
  const next = links[links.indexOf(event.target) + step];
  if (next) {
    event.preventDefault();
    next.focus();
  }
}
