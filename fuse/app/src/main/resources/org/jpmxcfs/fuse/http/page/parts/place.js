/** What is at one path: its time line, and beside it what differs between two versions, or all of one. */
import { html, nothing } from '../lib/lit-html.js';
import { answerTo, listOf, redraw } from '../answers.js';
import { askText } from '../api.js';
import { address, amend, amended, current } from '../route.js';
import { size } from '../text.js';
import { blameList } from './blame.js';
import { guestText, momentOf, pathText, signature } from './changes.js';
import { differences, versionChoice } from './comparison.js';
import { proposeRestore } from './restore.js';
import { timeline } from './timeline.js';
import { rowsOf, shown } from './waiting.js';

const TABS = { difference: 'Difference', content: 'Whole file', blame: 'Blame' };

/** The path whose secrets the user has asked to see. No URL has that: a link must not reveal them. */
let revealedPath;

addEventListener('hashchange', () => {
  const { view, path } = current();
  revealedPath = view === 'files' && path === revealedPath ? path : undefined;
});

/** What a URL names: `path` in the tree at the moment `at`, and its versions at the moments `from` and `to`. */
export function place(route) {
  const { path, at } = route;
  const { answer: here } = answerTo('version', { path, at });
  const chosen = answerTo('version', { path, at: route.to ?? at });
  const list = listOf('versions', { path, at }, { field: 'versions', cursor: 'before', rows: rowsOf(route.rows) });
  return html`
    <header class="place">
      <h1>${crumbs(route)}${guestText(here?.state?.guestName)}</h1>
      <p class="quiet">${here ? stateText(here) : nothing}</p>
    </header>
    ${shown(list, versions => versions.kind
      ? html`
        <div class="history">
          ${timeline(versions, chosen.answer)}
          <section class="detail" aria-label="Version">${detail(route, versions, chosen)}</section>
        </div>`
      : shown(chosen, () => html`<p class="empty">The history has no version of it${at ? ' up to this moment' : ''}.</p>`))}`;
}

function crumbs({ path, at }) {
  const names = path.split('/').filter(Boolean);
  return html`
    <a href=${address('files', '', { at })}>All files</a>
    ${names.map((name, count) => html`<span class="quiet">/</span><a href=${address('files', names.slice(0, count + 1).join('/'), { at })}>${name}</a>`)}`;
}

function stateText({ path, state, change }) {
  const what = !state ? 'Does not exist' : state.kind === 'file' ? size(state.size) : 'Directory';
  const word = state?.kind === 'directory' ? 'last change' : change?.effect;
  return html`
    ${what}${state && state.path !== path ? html`, at ${pathText(state.path)}` : nothing}${change
      ? html`, ${word} ${momentOf(change)} by ${signature(change)}`
      : nothing}`;
}

/** The tabs and the choices stay in place while a version loads, so that they keep the keyboard's focus. */
function detail(route, list, to) {
  const { path } = route;
  const asked = Object.hasOwn(TABS, route.show) ? route.show : list.versions.length ? 'difference' : 'content';
  const show = list.kind === 'directory' ? 'difference' : asked;
  const withPrivate = revealedPath === path;
  const toAt = route.to ?? route.at;
  const fromAt = route.from ?? to.answer?.previous;
  const from = show === 'difference' && fromAt !== undefined ? answerTo('version', { path, at: fromAt }) : {};
  // An entry of the URL may lie inside a save, so the named version is restored. The node's own choice, a number, is
  // passed on because it has the empty subdirectories, and a time for the warning about a gap.
  const choice = (label, at, { answer }, pick) => versionChoice(label, list, at, answer, {
    pick,
    restore: (index, when) => proposeRestore(path, typeof at !== 'number' && /^\d*$/.test(at ?? '') ? index : at, when, withPrivate),
  });
  const pickBeside = ({ answer }) => index => {
    const ends = [index, answer?.index ?? index];
    amend({ from: Math.min(...ends), to: Math.max(...ends) });
  };
  const hasTwo = show === 'difference' && !(to.answer && fromAt === undefined);
  const content = {
    difference: end => hasTwo
      ? shown(from, start => difference(path, start, end, withPrivate))
      : html`<p class="empty">There is no earlier version.</p>`,
    content: end => wholeFile(end, withPrivate),
    blame,
  };
  const tab = ([name, text]) => html`<a href=${amended({ show: name })} aria-current=${name === show ? 'true' : nothing}>${text}</a>`;
  return html`
    ${list.kind === 'directory' ? nothing : html`<nav class="tabs" aria-label="What is shown">${Object.entries(TABS).map(tab)}</nav>`}
    <div class="range">
      ${hasTwo ? choice('From', fromAt, from, pickBeside(to)) : nothing}
      ${hasTwo ? choice('To', toAt, to, pickBeside(from)) : choice('Version', toAt, to, index => amend({ from: undefined, to: index }))}
    </div>
    ${shown(to, content[show])}`;
}

function difference(path, from, to, withPrivate) {
  return shown(
    answerTo('compare', { path, from: from.index, to: to.index, edits: true, withPrivate }, { isFixed: true }),
    compared => html`${masked(compared.files.some(file => file.masked), path)}${differences(compared)}`);
}

function wholeFile({ path, index, state }, withPrivate) {
  if (!state || state.redacted || state.binary) {
    const reason = state?.redacted ? 'This content was removed from the history.' : 'This is no text.';
    return html`<p class="empty">${state ? reason : 'The file does not exist at this moment. Choose an earlier version.'}</p>`;
  }
  return shown(
    answerTo('file', { path, at: index, withPrivate }, { isFixed: true, read: askText }),
    ({ text, isMasked }) => html`${masked(isMasked, path)}<pre class="content" tabindex="0">${text}</pre>`);
}

function blame({ path, index, newest }) {
  const until = newest ? undefined : index;
  return shown(
    answerTo('blame', { path, at: index }, { isFixed: true }),
    answer => blameList(answer, setting => address('changes', '', { about: answer.guest?.id ?? path, setting, until })));
}

function masked(isMasked, path) {
  const reveal = () => {
    revealedPath = path;
    redraw();
  };
  return isMasked
    ? html`<p class="quiet masked">Secrets are hidden here. The log notes who looks at them. <button @click=${reveal}>Show them</button></p>`
    : nothing;
}
