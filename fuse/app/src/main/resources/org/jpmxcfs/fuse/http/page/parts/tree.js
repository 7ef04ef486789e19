/** The tree of files, now or at a moment. Directories are read when they are opened, and a page at a time. */
import { html, nothing } from '../lib/lit-html.js';
import { repeat } from '../lib/directives/repeat.js';
import { listOf, PAGE, redraw } from '../answers.js';
import { address } from '../route.js';
import { guestText } from './changes.js';
import { moreButton, shown } from './waiting.js';

/** How many entries each open directory shows. Like the scroll position, this is not part of the URL. */
const opened = new Map([['', PAGE]]);

let selected;

function parentOf(path) {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

function open(path, rows = opened.get(path) ?? PAGE) {
  opened.set(path, rows);
  redraw();
}

function toggle(path) {
  return opened.delete(path) ? redraw() : open(path);
}

/** The tree at the moment of a URL, opened down to its path. */
export function tree({ path, at }) {
  if (selected !== path) {
    selected = path;
    for (let directory = path; directory; directory = parentOf(directory)) {
      open(directory);
    }
  }
  return html`<ul role="tree" aria-label="Files" @keydown=${onKey}>${level('', at, 1)}</ul>`;
}

function level(path, at, depth) {
  const options = { field: 'entries', cursor: 'after', rows: opened.get(path), isFixed: /^\d+$/.test(at) };
  const { answer, problem } = listOf('tree', { path, at, numeric: true }, options);
  // The warnings of the moment stand beside the tree.
  return shown({ answer: answer && { ...answer, warnings: [] }, problem }, list => {
    const { entries, next } = list;
    const isFurtherOn = next && parentOf(selected) === path && !entries.some(entry => entry.path === selected);
    return html`
      ${repeat(entries, entry => entry.path, (entry, place) => item(entry, at, depth, depth === 1 && place === 0))}
      ${next ? html`<li role="none">${moreButton(list, 'More', rows => open(path, rows))}</li>` : nothing}
      ${isFurtherOn ? item({ path: selected, kind: 'file' }, at, depth) : nothing}`;
  });
}

function item({ path, kind, guestName }, at, depth, isFirst) {
  const isDirectory = kind === 'directory';
  const isOpen = opened.has(path);
  const isSelected = path === selected;
  return html`
    <li role="treeitem" aria-level=${depth} aria-selected=${isSelected} aria-expanded=${isDirectory ? isOpen : nothing}>
      <a class=${kind} data-path=${path} href=${address('files', path, { at })} tabindex=${isSelected || isFirst ? 0 : -1}
        @click=${() => isDirectory && isSelected && toggle(path)}>${path.slice(path.lastIndexOf('/') + 1)}${guestText(guestName)}</a>
      ${isDirectory && isOpen ? html`<ul role="group">${level(path, at, depth + 1)}</ul>` : nothing}
    </li>`;
}

function onKey(event) {
  const link = event.target.closest('a');
  const links = [...event.currentTarget.querySelectorAll('a')];
  const { path } = link?.dataset ?? {};
  const isDirectory = link?.className === 'directory';
  const moves = {
    ArrowDown: () => links[links.indexOf(link) + 1]?.focus(),
    ArrowUp: () => links[links.indexOf(link) - 1]?.focus(),
    ArrowRight: () => isDirectory && open(path),
    ArrowLeft: () => (isDirectory && opened.has(path) ? toggle(path) : link.closest('ul').closest('li')?.querySelector('a').focus()),
  };
  if (link && moves[event.key]) {
    event.preventDefault();
    moves[event.key]();
  }
}
