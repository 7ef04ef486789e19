/** What is at one path: its time line, and beside it what an edit did, what differs between two moments, or all of it. */
import { html, nothing, render } from '../lib/lit-html.js';
import { ask, fileText } from '../api.js';
import { follow } from '../live.js';
import { oncePerFrame, onceQuiet } from '../pace.js';
import { address, go } from '../route.js';
import { moment, size } from '../text.js';
import { blameList } from './blame.js';
import { author, guestText, isGuestPath } from './changes.js';
import { comparison } from './comparison.js';
import { editOf } from './edits.js';
import { reasonOf } from './notice.js';
import { proposeRestore } from './restore.js';
import { reveal } from './reveal.js';
import { timeline } from './timeline.js';
import { failed, listed } from './waiting.js';

const PAGE = 200;
const QUIET_MILLIS = 150;

/** Opens the part in `place`; returns a function that shows where an address leads. */
export function openPlace(place, signal) {
  let shown = { route: {}, changes: [], edits: [], isRevealed: false };
  let asking = new AbortController();
  signal.addEventListener('abort', () => asking.abort());
  render(listed(undefined), place);
  const draw = oncePerFrame(() => {
    render(page(shown, on), place);
    const chosen = place.querySelector('.timeline [aria-current]');
    if (chosen) {
      reveal(chosen, chosen.closest('.timeline'));
    }
  }, signal);

  const fail = problem => {
    const failure = reasonOf(problem);
    if (failure) {
      shown.failure = failure;
      draw();
    }
  };

  const turnTo = route => {
    asking.abort();
    asking = new AbortController();
    if (route.path !== shown.route.path || route.at !== shown.route.at || shown.failure) {
      shown = { route, changes: [], edits: [], isRevealed: false };
      readAll(asking.signal).catch(fail);
    } else {
      shown.route = route;
      readShown(asking.signal).catch(fail);
    }
  };
  const readAll = async stop => {
    const { path, at } = shown.route;
    const before = at && Number(at) + 1; // what came later is not there yet at that moment
    const [node, { changes, next }] = await Promise.all([whatIsAt(path, at, stop), ask('history', { path, before, limit: PAGE, edits: true }, stop)]);
    Object.assign(shown, { node, changes, next });
    await readShown(stop);
  };
  const readShown = async stop => {
    const edits = shown.changes.map(editOf);
    const range = rangeOf(shown.route, edits);
    Object.assign(shown, { edits, range, failure: '' });
    draw();
    if (!edits.length) {
      return;
    }
    Object.assign(shown, { text: undefined, blame: undefined, comparison: undefined, isMasked: false }, await readDetail(shown, stop));
    draw();
  };

  const again = () => readAll(asking.signal).catch(fail);
  const on = {
    pick: ({ from, to }) => {
      const { path, at } = shown.route;
      go(address('files', path, { at, from: Math.min(from, to), to: Math.max(from, to) }), { replace: true });
    },
    restore: index => proposeRestore(shown.route.path, index, momentOf(index, shown.edits), shown.isRevealed),
    reveal: () => {
      shown.isRevealed = true;
      readShown(asking.signal).catch(fail);
    },
    more: async () => {
      const { changes, next } = await ask('history', { path: shown.route.path, before: shown.next, limit: PAGE, edits: true }, signal);
      Object.assign(shown, { changes: [...shown.changes, ...changes], next });
      readShown(asking.signal).catch(fail);
    },
  };
  const againSoon = onceQuiet(again, QUIET_MILLIS, signal);
  follow('change', change => concerns(change, shown.route.path) && againSoon(), signal);
  follow('gap', again, signal);
  return turnTo;
}

/** What the chosen tab shows. */
async function readDetail({ route: { path, show }, range: { from, to }, isRevealed }, stop) {
  const withPrivate = String(isRevealed);
  switch (show) {
    case 'content':
      return fileText({ path, at: to, withPrivate }, stop);
    case 'blame':
      return { blame: await ask('blame', { path, at: to }, stop) };
    default: {
      const compared = await ask('compare', { path, from, to, edits: true, withPrivate }, stop);
      return { comparison: compared, isMasked: compared.files.some(file => file.masked) };
    }
  }
}

/** The file or directory, now or at a moment; undefined where nothing is. */
async function whatIsAt(path, at, stop) {
  try {
    return (await ask('tree', { path, at, limit: 1 }, stop)).node;
  } catch (problem) {
    if (problem.status === 404) {
      return undefined;
    }
    throw problem;
  }
}

function concerns({ path, to }, place) {
  return [path, to].some(name => name === place || name?.startsWith(`${place}/`) || place === '');
}

/** The two moments that an address means: those that it names, else before and after the edit that led to one. */
function rangeOf({ at, from, to }, edits) {
  const moment = Number(to ?? at ?? Infinity);
  const chosen = edits.findIndex(edit => edit.from < moment);
  const edit = edits[chosen];
  return from
    ? { from: Number(from), to: moment, edit }
    : { from: edits[chosen + 1]?.index ?? edit?.from, to: edit?.index, edit };
}

/** When it was as after this entry, in words. */
function momentOf(index, edits) {
  const edit = edits.find(other => other.index === index);
  return edit ? moment(edit.timeMillis) : `entry ${index}`;
}

function page(shown, on) {
  const { route, node, edits, next, range, failure } = shown;
  return html`
    <header class="place">
      <h1>${crumbs(route)}${guestText(node?.guestName)}</h1>
      ${edits.length ? html`<p class="quiet">${state(node, edits[0])}</p>` : nothing}
    </header>
    ${failed(failure)}
    ${edits.length ? html`
      <div class="history">
        ${timeline(edits, route, range.edit, node?.kind === 'directory', next && on.more)}
        <section class="detail" aria-label="Difference">${detail(shown, on)}</section>
      </div>` : failure ? nothing : html`<p class="empty">${without(shown)}</p>`}`;
}

function crumbs({ path, at }) {
  const names = path.split('/').filter(Boolean);
  return html`
    <a href=${address('files', '', { at })}>All files</a>
    ${names.map((name, place) => html`<span class="quiet">/</span><a href=${address('files', names.slice(0, place + 1).join('/'), { at })}>${name}</a>`)}`;
}

function state(node, newest) {
  const what = !node ? 'Not there any more' : node.kind === 'file' ? size(node.size) : 'Directory';
  return html`${what}, ${newest.word} ${moment(newest.timeMillis)} by ${author(newest)}`;
}

/** Why there is no time line. */
function without({ node, route }) {
  if (!node && route.at) {
    return 'There was no such file or directory at that moment.';
  }
  return node || !route.path
    ? 'Nothing has changed here for as long as the journal reaches.'
    : 'There is no such file or directory, and there was none for as long as the journal reaches.';
}

function detail(shown, on) {
  const { route, node, range, isMasked } = shown;
  const tab = (show, name) => html`
    <a href=${address('files', route.path, { ...range, edit: undefined, at: route.at, show })} aria-current=${show === route.show ? 'true' : nothing}>${name}</a>`;
  return html`
    ${node?.kind === 'directory' ? nothing : html`
      <nav class="tabs" aria-label="What is shown">
        ${tab(undefined, 'Difference')}${tab('content', 'Whole file')}${isGuestPath(route.path) ? tab('blame', 'Blame') : nothing}
      </nav>`}
    ${isMasked ? html`<p class="quiet masked">Secrets are hidden here. The log notes who looks at them. <button @click=${on.reveal}>Show them</button></p>` : nothing}
    ${tabContent(shown, on)}`;
}

function tabContent({ route, edits, range, text, blame, comparison: compared }, on) {
  if (blame) {
    return blameList(blame);
  }
  return text === undefined
    ? comparison(edits, range, route.at ? undefined : edits[0].index, compared, on)
    : html`<pre class="content" tabindex="0">${text}</pre>`;
}
