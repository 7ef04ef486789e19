/** The search box: any file or directory of the tree by a part of its path, or of the name of its guest. `/` leads to it from anywhere. */
import { html, nothing, render } from '../lib/lit-html.js';
import { ask } from '../api.js';
import { onceQuiet } from '../pace.js';
import { address, go } from '../route.js';
import { pathText } from './changes.js';
import { report } from './notice.js';

const FOUND_MAX = 12;
const QUIET_MILLIS = 80;

/** Puts the search box into `place`. */
export function openSearch(place) {
  const always = new AbortController().signal;
  const state = { text: '', found: [], chosen: 0, isOpen: false };
  let asking = new AbortController();
  const draw = () => render(box(state, on), place);

  const find = onceQuiet(async () => {
    asking.abort();
    asking = new AbortController();
    try {
      const { entries } = await ask('tree', { search: state.text, limit: FOUND_MAX }, asking.signal);
      Object.assign(state, { found: entries, chosen: 0, isOpen: true });
      draw();
    } catch (problem) {
      report(problem);
    }
  }, QUIET_MILLIS, always);

  const close = () => {
    state.isOpen = false;
    draw();
  };
  const choose = entry => {
    if (entry) {
      close();
      go(address('files', entry.path));
      document.getElementById('content').focus();
    }
  };
  const on = {
    input: event => {
      state.text = event.target.value.trim();
      return state.text ? find() : close();
    },
    keydown: event => {
      const { found, chosen } = state;
      const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
      if (step && found.length) {
        event.preventDefault();
        state.chosen = (chosen + step + found.length) % found.length;
        draw();
      } else if (event.key === 'Enter' && state.isOpen) {
        choose(found[chosen]);
      } else if (event.key === 'Escape') {
        close();
      }
    },
    blur: close,
    choose,
  };
  addEventListener('keydown', event => {
    if (event.key === '/' && !event.target.closest('input, select, textarea, dialog')) {
      event.preventDefault();
      place.querySelector('input').select();
    }
  });
  draw();
}

function box({ text, found, chosen, isOpen }, on) {
  return html`
    <input type="search" role="combobox" placeholder="Find a file or guest" aria-label="Find a file or guest" autocomplete="off"
      aria-expanded=${isOpen} aria-controls="found" aria-activedescendant=${isOpen && found.length ? `found-${chosen}` : nothing}
      @input=${on.input} @keydown=${on.keydown} @blur=${on.blur}>
    <kbd>/</kbd>
    <ul id="found" role="listbox" aria-label="Found" ?hidden=${!isOpen}>
      ${found.map((entry, at) => html`
        <li id="found-${at}" role="option" aria-selected=${at === chosen} @mousedown=${() => on.choose(entry)}>${pathText(entry.path, entry.guestName)}</li>`)}
      ${found.length ? nothing : html`<li class="empty">No path or guest contains “${text}”.</li>`}
    </ul>`;
}
