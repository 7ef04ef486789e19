/** A list of edits: when, what, where and who; each leads to what it did. */
import { html, nothing } from '../lib/lit-html.js';
import { repeat } from '../lib/directives/repeat.js';
import { address } from '../route.js';
import { clock, day, moment } from '../text.js';
import { undoButton } from './undo.js';

/** Edits under the days that they were made on. */
export function changeList(edits) {
  let lastDay;
  return html`
    <ol class="changes">
      ${repeat(edits, edit => edit.index, edit => {
        const heading = day(edit.timeMillis);
        const isNew = heading !== lastDay;
        lastDay = heading;
        return html`${isNew ? html`<li class="day">${heading}</li>` : nothing}${changeRow(edit)}`;
      })}
    </ol>`;
}

function changeRow(edit) {
  return html`
    <li class="undoable">
      <a class="change" href=${address('files', edit.path, { to: edit.index })}>
        <time datetime=${new Date(edit.timeMillis).toISOString()}>${clock(edit.timeMillis)}</time>
        <span class="mark ${edit.word}">${edit.word}</span>
        ${pathText(edit.path, edit.guestName)}
        <span class="who">${author(edit)}</span>
      </a>
      ${undoButton(edit.index)}
    </li>`;
}

/** A path with its last name standing out, and the name of the guest that the file configures. */
export function pathText(path, guestName) {
  const cut = path.lastIndexOf('/') + 1;
  return html`<span class="path" title=${path}
    >${cut ? html`<span class="parents">${path.slice(0, cut)}</span>` : nothing}<b>${path.slice(cut) || '/'}</b>${guestText(guestName)}</span>`;
}

/** The name of a guest behind its file or id; nothing if it has none. */
export function guestText(name) {
  return name ? html`<span class="guest">${name}</span>` : nothing;
}

/** What stands for the node in entries from before there was a cluster, where no name is known. */
const NO_NODE = '0';

/** Who made an edit, with what, and on which node; where nobody knows who, only the node. */
export function author({ by, nodeName }) {
  const node = nodeName === NO_NODE ? '' : nodeName;
  if (!by) {
    return node ? html`<b>${node}</b>` : 'unknown';
  }
  return html`<b>${by.user}</b>${by.program && ` with ${by.program}`}${node && ` on ${node}`}`;
}

/** The name of who made an edit, else of the node that it was made on. */
export function person({ by, nodeName }) {
  return by?.user ?? nodeName;
}

/** An edit in a line of plain text. */
export function editText(edit) {
  return `${moment(edit.timeMillis)}, ${person(edit)}`;
}
