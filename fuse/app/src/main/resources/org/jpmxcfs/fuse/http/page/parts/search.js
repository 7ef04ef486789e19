/** The search box: any file or directory of the tree by a part of its path, or of the name of its guest. `/` leads to it from anywhere. */
import { html, nothing } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';
import { answerTo, redraw } from '../answers.js';
import { address } from '../route.js';
import { number } from '../text.js';
import { pathText } from './changes.js';
import { shown } from './waiting.js';

const FOUND_MAX = 12;
const CLOSED = { text: '', chosen: 0, isEntered: false };

let state = CLOSED;

addEventListener('hashchange', () => take(CLOSED));
addEventListener('keydown', event => {
  if (event.key === '/' && !event.target.closest('input, select, textarea, dialog')) {
    event.preventDefault();
    document.querySelector('#search input').focus();
  }
});

function take(news) {
  state = { ...state, ...news };
  redraw();
}

function choose(entry) {
  location.hash = address('files', entry.path);
  document.getElementById('content').focus();
  take(CLOSED);
}

function onKey(event, count) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step && count) {
    event.preventDefault();
    take({ chosen: (state.chosen + step + count) % count });
  } else if (event.key === 'Enter') {
    take({ isEntered: true }); // it applies to the answer for the whole text, which may not be there yet
  }
}

/** The box, with the hits for its text. */
export function searchBox() {
  const text = state.text.trim();
  const found = text ? answerTo('find', { text, limit: FOUND_MAX }, { isFixed: true }) : undefined;
  const entries = found?.answer?.entries ?? [];
  if (state.isEntered && entries.length) {
    choose(entries[state.chosen]);
  }
  return html`
    <input type="search" role="combobox" placeholder="Find a file or guest" aria-label="Find a file or guest" autocomplete="off"
      aria-expanded=${found !== undefined} aria-controls="found" aria-activedescendant=${entries.length ? `found-${state.chosen}` : nothing}
      .value=${live(state.text)} @input=${event => take({ ...CLOSED, text: event.target.value })}
      @keydown=${event => onKey(event, entries.length)} @blur=${() => take(CLOSED)}>
    <kbd>/</kbd>
    <div id="found" ?hidden=${!found}>${found ? shown(found, answer => hits(answer, text)) : nothing}</div>`;
}

function hits({ entries, more }, text) {
  return html`
    <ul role="listbox" aria-label="Found">
      ${entries.map((entry, at) => html`
        <li id="found-${at}" role="option" aria-selected=${at === state.chosen} @mousedown=${() => choose(entry)}>${pathText(entry.path, entry.guestName)}</li>`)}
    </ul>
    ${entries.length ? nothing : html`<p class="empty">No path or guest contains “${text}”.</p>`}
    ${more ? html`<p class="empty">${number(more)} more: go on typing.</p>` : nothing}`;
}
