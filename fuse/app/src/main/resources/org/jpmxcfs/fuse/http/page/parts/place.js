/** What is at one path: its time line, and beside it what differs between two versions, or all of one. */
import { html, nothing } from '../lib/lit-html.js';
import { answerTo, listOf, redraw } from '../answers.js';
import { askText } from '../api.js';
import { address, amend, amended } from '../route.js';
import { moment, size } from '../text.js';
import { blameList } from './blame.js';
import { guestText, pathText, signature } from './changes.js';
import { differences, versionChoice } from './comparison.js';
import { proposeRestore } from './restore.js';
import { timeline } from './timeline.js';
import { rowsOf, shown } from './waiting.js';

const TABS = { difference: 'Difference', content: 'Whole file', blame: 'Blame' };

/** The path whose secrets the user has asked to see. No URL has that: a link must not reveal them. */
let revealedPath;

/** What a URL names: `path` in the tree at the moment `at`, and its versions at the moments `from` and `to`. */
export function place(route) {
  const { path, at } = route;
  if (revealedPath !== path) {
    revealedPath = undefined;
  }
  const { answer: here } = answerTo('version', { path, at });
  const chosen = answerTo('version', { path, at: route.to ?? at });
  const list = listOf('versions', { path, at }, { field: 'versions', cursor: 'before', rows: rowsOf(route.rows) });
  return html`
    <header class="place">
      <h1>${crumbs(route)}${guestText(here?.state?.guestName)}</h1>
      <p class="quiet">${here ? stateText(here) : nothing}</p>
    </header>
    ${shown(list, versions => versions.versions.length || versions.original || chosen.answer?.state
      ? html`
        <div class="history">
          ${timeline(versions, chosen.answer)}
          <section class="detail" aria-label="Version">${shown(chosen, to => detail(route, versions, to))}</section>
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
      ? html`, ${word} ${moment(change.timeMillis)} by ${signature(change)}`
      : nothing}`;
}

function detail(route, versions, to) {
  const { path } = route;
  const earlier = route.from ?? to.previous;
  const from = earlier === undefined ? {} : answerTo('version', { path, at: earlier });
  const isDirectory = (to.state ?? from.answer?.state)?.kind === 'directory';
  const asked = Object.hasOwn(TABS, route.show) ? route.show : earlier === undefined ? 'content' : 'difference';
  const show = isDirectory ? 'difference' : asked;
  const withPrivate = revealedPath === path;
  // A time is passed on as it was given, because only a time can lie in a gap of the history.
  const choice = (label, version, at, pick) => versionChoice(label, versions, version, {
    pick,
    restore: when => proposeRestore(path, at ?? version.index, when, withPrivate),
  });
  const tabs = Object.entries(TABS).map(([name, text]) => html`
    <a href=${amended({ show: name })} aria-current=${name === show ? 'true' : nothing}>${text}</a>`);
  const frame = (choices, content) => html`
    ${isDirectory ? nothing : html`<nav class="tabs" aria-label="What is shown">${tabs}</nav>`}
    <div class="range">${choices}</div>
    ${content}`;
  if (show !== 'difference' || earlier === undefined) {
    const version = choice('Version', to, route.to ?? route.at, index => amend({ from: undefined, to: index }));
    const only = { content: () => wholeFile(to, withPrivate), blame: () => blame(to), difference: () => html`<p class="empty">There is no earlier version.</p>` };
    return frame(version, only[show]());
  }
  const between = (one, other) => amend({ from: Math.min(one, other), to: Math.max(one, other) });
  return shown(from, start => frame(
    [
      choice('From', start, route.from, index => between(index, to.index)),
      choice('To', to, route.to ?? route.at, index => between(start.index, index)),
    ],
    shown(
      answerTo('compare', { path, from: start.index, to: to.index, edits: true, withPrivate }, { isFixed: true }),
      compared => html`${masked(compared.files.some(file => file.masked), path)}${differences(compared)}`)));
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
