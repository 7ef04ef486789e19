/** The tree of files, now or at a moment. Directories are read when they are opened, and a page at a time. */
import { html, nothing, render } from '../lib/lit-html.js';
import { repeat } from '../lib/directives/repeat.js';
import { ask } from '../api.js';
import { follow } from '../live.js';
import { oncePerFrame, onceQuiet } from '../pace.js';
import { address } from '../route.js';
import { reasonOf, report } from './notice.js';
import { guestText } from './changes.js';
import { reveal } from './reveal.js';
import { failed } from './waiting.js';

const PAGE = 200;
const PAGE_MAX = 1_000;
const QUIET_MILLIS = 200;
const KINDS_THAT_RENAME = ['create', 'mkdir', 'delete', 'rename', 'takeover'];

function parentOf(path) {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Opens the tree in `place`; returns a function that shows where an address leads. */
export function openTree(place, signal) {
  const read = new Map(); // what was read of each open directory: its entries, and where they go on
  const opened = new Set(['']);
  let at;
  let failure = ''; // why the root cannot be read
  let selected;
  let isNewlySelected = false;

  const draw = oncePerFrame(() => {
    render(html`${failed(failure)}<ul role="tree" aria-label="Files" @keydown=${onKey}>${level('', 1)}</ul>`, place);
    const link = place.querySelector('[aria-selected="true"] > a');
    if (link && isNewlySelected) {
      reveal(link, place);
      isNewlySelected = false;
    }
  }, signal);

  const load = async (path, { after, limit = PAGE } = {}) => {
    const moment = at;
    const { entries, next } = await ask('tree', { path, at, after, limit, numeric: true }, signal);
    if (moment === at) {
      read.set(path, { entries: after ? [...read.get(path).entries, ...entries] : entries, next });
      await Promise.all(entries.filter(isUnread).map(entry => load(entry.path)));
      draw();
    }
  };
  const isUnread = ({ path, kind }) => kind === 'directory' && opened.has(path) && !read.has(path);

  const loadRoot = () => load('').then(() => '', reasonOf).then(reason => {
    failure = reason;
    draw();
  });

  const toggle = path => {
    if (opened.delete(path)) {
      return draw();
    }
    opened.add(path);
    return read.has(path) ? draw() : load(path).catch(report);
  };

  const level = (path, depth) => {
    const { entries = [], next } = read.get(path) ?? {};
    const isFurtherOn = next && parentOf(selected) === path && !entries.some(entry => entry.path === selected);
    return html`
      ${repeat(entries, entry => entry.path, entry => item(entry, depth))}
      ${next ? html`<li role="none"><button class="more" @click=${() => load(path, { after: next }).catch(report)}>More</button></li>` : nothing}
      ${isFurtherOn ? item({ path: selected, kind: 'file' }, depth) : nothing}`;
  };

  const item = ({ path, kind, guestName }, depth) => {
    const isDirectory = kind === 'directory';
    const isOpen = opened.has(path);
    const isSelected = path === selected;
    return html`
      <li role="treeitem" aria-level=${depth} aria-selected=${isSelected} aria-expanded=${isDirectory ? isOpen : nothing}>
        <a class=${kind} data-path=${path} href=${address('files', path, { at })} tabindex=${isSelected || (!selected && path === read.get('').entries[0].path) ? 0 : -1}
          @click=${() => isDirectory && path === selected && toggle(path)}>${path.slice(path.lastIndexOf('/') + 1)}${guestText(guestName)}</a>
        ${isDirectory && isOpen ? html`<ul role="group">${level(path, depth + 1)}</ul>` : nothing}
      </li>`;
  };

  const onKey = event => {
    const link = event.target.closest('a');
    const links = [...place.querySelectorAll('a')];
    const { path } = link?.dataset ?? {};
    const isDirectory = link?.className === 'directory';
    const moves = {
      ArrowDown: () => links[links.indexOf(link) + 1]?.focus(),
      ArrowUp: () => links[links.indexOf(link) - 1]?.focus(),
      ArrowRight: () => isDirectory && !opened.has(path) && toggle(path),
      ArrowLeft: () => (isDirectory && opened.has(path) ? toggle(path) : link.closest('ul').closest('li')?.querySelector('a').focus()),
    };
    if (link && moves[event.key]) {
      event.preventDefault();
      moves[event.key]();
    }
  };

  const reread = () => Promise.all([...read].map(([path, { entries }]) =>
    load(path, { limit: Math.min(PAGE_MAX, Math.max(PAGE, entries.length)) }).catch(() => read.delete(path))));
  const rereadSoon = onceQuiet(reread, QUIET_MILLIS, signal);
  follow('change', change => at ?? ((KINDS_THAT_RENAME.includes(change.kind) || change.guestName) && rereadSoon()), signal);
  follow('gap', () => (read.has('') ? reread() : loadRoot()), signal);

  return route => {
    if (selected !== route.path) {
      selected = route.path;
      isNewlySelected = true;
      selected.split('/').forEach((_, count, names) => opened.add(names.slice(0, count + 1).join('/')));
    }
    if (at !== route.at || !read.size) {
      at = route.at;
      read.clear();
      loadRoot();
    } else {
      Promise.all([...read.values()].flatMap(({ entries }) => entries).filter(isUnread).map(entry => load(entry.path))).catch(report);
      draw();
    }
  };
}
