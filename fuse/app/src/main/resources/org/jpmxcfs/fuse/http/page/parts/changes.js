/** A list of changes in the words of `jpmxcfs history`; each leads to what it did. */
import { html, nothing } from '../lib/lit-html.js';
import { repeat } from '../lib/directives/repeat.js';
import { address } from '../route.js';
import { clock, day, moment } from '../text.js';
import { undoButton } from './undo.js';

/** Changes, as /changes tells them, under the days that they were made on. */
export function changeList(changes) {
  let lastDay;
  return html`
    <ol class="changes">
      ${repeat(changes, change => change.firstIndex, change => {
        const heading = day(change.timeMillis);
        const isNew = heading !== lastDay;
        lastDay = heading;
        return html`${isNew ? html`<li class="day">${heading}</li>` : nothing}${changeRow(change)}`;
      })}
    </ol>`;
}

function changeRow(change) {
  return html`
    <li class="undoable">
      <a class="change" href=${differenceAddress(change)}>
        <time datetime=${new Date(change.timeMillis).toISOString()}>${clockOf(change)}</time>
        <span class="summary">${gapText(change)}${change.summary.map(({ object, what }) => html`<span><b>${object}</b> ${what}</span>`)}</span>
        <span class="who">${signature(change)} #${change.index} ${change.changeName}</span>
      </a>
      ${change.shared ? wholeChangeLink(change) : undoButton(change)}
    </li>`;
}

/** A guest's row shows only its part of the edit of a job, pool or HA rule, and an undo would revert the rest, too. */
function wholeChangeLink({ changeName }) {
  return html`<a class="undo" href=${address('changes', '', { about: changeName })}>Whole change</a>`;
}

/** The difference of the one file of a change; of several, that of the tree. */
function differenceAddress({ files: [file, ...others], firstIndex, index }) {
  return file && others.length === 0
    ? address('files', file.pathAfter ?? file.pathBefore, { from: file.indexBefore, to: file.indexAfter })
    : address('files', '', { from: firstIndex - 1, to: index });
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

/** Whether a change is the difference that a gap has left. Its time is only the end of that gap. */
function isUnexplained({ takeover, by }) {
  return takeover !== undefined && !by;
}

/** The time of day of a change. */
export function clockOf(change) {
  return isUnexplained(change) ? 'unknown' : clock(change.timeMillis);
}

/** The day and time of a change. */
export function momentOf(change) {
  return `${isUnexplained(change) ? 'before ' : ''}${moment(change.timeMillis)}`;
}

/** The gap of the history that ends with a change; nothing if there is none. */
export function gapText({ gap }) {
  return gap ? html`<span class="gap warn">${gap}</span>` : nothing;
}

/** Who made a change of /changes or /blame, and on which node; where nobody knows who, only the node. */
export function signature(change) {
  const node = change.nodeName === NO_NODE || isUnexplained(change) ? '' : change.nodeName;
  if (!change.author) {
    return node ? html`<b>${node}</b>` : 'unknown';
  }
  return html`<b>${change.author}</b>${node && ` on ${node}`}`;
}

/** The name of who made a change, with the node for a local program; else the node that it was made on. */
export function person(change) {
  if (change.author?.endsWith(')') && change.nodeName !== NO_NODE) {
    return `${change.by.user} on ${change.nodeName}`;
  }
  return change.by?.user ?? (isUnexplained(change) ? 'unknown' : change.nodeName);
}

/** The words of a change in a line of plain text. */
export function summaryText({ summary }) {
  return summary.map(({ object, what }) => `${object} ${what}`).join('; ');
}
