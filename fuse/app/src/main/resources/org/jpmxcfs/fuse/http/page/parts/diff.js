/** What differs in one file, line by line. Long stretches without a difference are folded; a click opens them. */
import { html, nothing } from '../lib/lit-html.js';
import { counted, size } from '../text.js';
import { pathText } from './changes.js';

const CONTEXT_LINES = 3;
const SIGNS = { same: '', removed: '−', added: '+' };
const ENDINGS = { CRLF: 'ends with CR LF', none: 'no newline at the end' };

/** One difference, as /compare tells it. */
export function diff(difference) {
  const { pathBefore, pathAfter, bytesBefore, bytesAfter, whyHidden, lines } = difference;
  const wasMoved = bytesBefore !== null && bytesAfter !== null && pathBefore !== pathAfter;
  return html`
    <figure class="diff">
      <figcaption>
        ${wasMoved ? html`${pathText(pathBefore)} <span aria-label="to">→</span> ` : nothing}
        ${pathText(bytesAfter === null ? pathBefore : pathAfter)}
        <span class="quiet">${sizes(bytesBefore, bytesAfter)}</span>
      </figcaption>
      ${whyHidden ? html`<p class="quiet">${whyHidden}</p>` : table(lines)}
    </figure>`;
}

function sizes(before, after) {
  if (before === null) {
    return `new, ${size(after)}`;
  }
  return after === null ? `gone, ${size(before)}` : before === after ? size(after) : `${size(before)} → ${size(after)}`;
}

function table(lines) {
  return html`<table>${folded(lines).map(part => part.fold ? fold(part.lines) : rows(part.lines))}</table>`;
}

/** Lines in stretches: those near a difference, and those that are folded. */
function folded(lines) {
  const isNear = new Array(lines.length).fill(false);
  lines.forEach((line, at) => {
    if (isDifferent(line) || line.kind === 'skipped') {
      isNear.fill(true, Math.max(0, at - CONTEXT_LINES), at + CONTEXT_LINES + 1);
    }
  });
  const parts = [];
  lines.forEach((line, at) => {
    if (parts.at(-1)?.fold !== !isNear[at]) {
      parts.push({ fold: !isNear[at], lines: [] });
    }
    parts.at(-1).lines.push(line);
  });
  return parts;
}

function fold(lines) {
  const open = event => event.currentTarget.closest('tbody').classList.add('open');
  return html`
    <tbody class="fold">
      <tr class="opener"><td colspan="3"><button @click=${open}>${counted(lines.length, 'unchanged line')}</button></td></tr>
      ${lines.map(line => row(line, line.text))}
    </tbody>`;
}

function rows(lines) {
  const others = partners(lines);
  return html`<tbody>${lines.map(line => row(line, marked(line, others.get(line))))}</tbody>`;
}

function row(line, text) {
  if (line.kind === 'skipped') {
    return html`<tr class="skipped"><td colspan="3">${counted(line.count, 'unchanged line')}</td></tr>`;
  }
  const ending = line.ending ? html` <span class="mark">${ENDINGS[line.ending]}</span>` : nothing;
  return html`
    <tr class=${line.kind}>
      <td class="number">${line.after ?? line.before}</td><td class="sign">${SIGNS[line.kind]}</td><td class="text">${text}${ending}</td>
    </tr>`;
}

function isDifferent({ kind }) {
  return kind === 'removed' || kind === 'added';
}

/** The text that stands for each line on the other side, where as many were removed as added. */
function partners(lines) {
  const others = new Map();
  let stretch = { removed: [], added: [] };
  for (const line of [...lines, {}]) {
    if (isDifferent(line)) {
      stretch[line.kind].push(line);
      continue;
    }
    const { removed, added } = stretch;
    if (removed.length === added.length) {
      removed.forEach((old, at) => others.set(old, added[at].text).set(added[at], old.text));
    }
    stretch = { removed: [], added: [] };
  }
  return others;
}

/** The text with what differs from the other side marked: all between their common beginning and end. */
function marked({ text }, other) {
  if (other === undefined || other === text) {
    return text;
  }
  const shorter = Math.min(text.length, other.length);
  let head = 0;
  while (head < shorter && text[head] === other[head]) {
    head++;
  }
  let tail = 0;
  while (tail < shorter - head && text.at(-1 - tail) === other.at(-1 - tail)) {
    tail++;
  }
  const end = text.length - tail;
  return head + tail === 0 ? text : html`${text.slice(0, head)}<mark>${text.slice(head, end)}</mark>${text.slice(end)}`;
}
