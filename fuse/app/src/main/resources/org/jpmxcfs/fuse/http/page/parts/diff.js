/** What differs in one file, line by line. Long stretches without a difference are folded; a click opens them. */
import { html, nothing } from '../lib/lit-html.js';
import { counted, size } from '../text.js';
import { pathText } from './changes.js';

const CONTEXT_LINES = 3;

/** One difference, as /compare tells it. */
export function diff(difference) {
  const { pathBefore, pathAfter, bytesBefore, bytesAfter, binary, hidden, lines } = difference;
  const wasMoved = bytesBefore !== null && bytesAfter !== null && pathBefore !== pathAfter;
  return html`
    <figure class="diff">
      <figcaption>
        ${wasMoved ? html`${pathText(pathBefore)} <span aria-label="to">→</span> ` : nothing}
        ${pathText(bytesAfter === null ? pathBefore : pathAfter)}
        <span class="quiet">${sizes(bytesBefore, bytesAfter)}</span>
      </figcaption>
      ${hidden || binary ? html`<p class="quiet">${hidden ? 'Its lines are not shown.' : 'This is no text.'}</p>` : table(lines)}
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
    if (line.kind !== 'same') {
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
  return html`<tbody>${lines.map((line, at) => row(line, marked(line, partner(lines, at))))}</tbody>`;
}

function row(line, text) {
  const sign = { same: '', removed: '−', added: '+' }[line.kind];
  return html`
    <tr class=${line.kind}>
      <td class="number">${line.after ?? line.before}</td><td class="sign">${sign}</td><td class="text">${text}</td>
    </tr>`;
}

/** The line that stands for this one on the other side, where as many were removed as added. */
function partner(lines, at) {
  const { kind } = lines[at];
  if (kind === 'same') {
    return undefined;
  }
  let start = at;
  let end = at;
  while (lines[start - 1] && lines[start - 1].kind !== 'same') {
    start--;
  }
  while (lines[end + 1] && lines[end + 1].kind !== 'same') {
    end++;
  }
  const half = (end + 1 - start) / 2;
  const other = lines[kind === 'removed' ? at + half : at - half];
  return other && other.kind !== kind ? other.text : undefined;
}

/** The text with what differs from the other side marked: all between their common beginning and end. */
function marked({ text }, other) {
  if (other === undefined) {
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
