/** All changes, the newest first, as they come; beside those of a guest, who set each of its settings. */
import { html, nothing, render } from '../lib/lit-html.js';
import { ask } from '../api.js';
import { follow } from '../live.js';
import { oncePerFrame, onceQuiet } from '../pace.js';
import { address, go } from '../route.js';
import { blameList } from '../parts/blame.js';
import { changeList } from '../parts/changes.js';
import { logList } from '../parts/log.js';
import { reasonOf, report } from '../parts/notice.js';
import { listed, withFailure } from '../parts/waiting.js';

const PAGE = 200;
const LINES_SHOWN = 100;
const QUIET_MILLIS = 250;

/** The statuses for a filter that cannot be used, such as half the name of a guest. */
const UNUSABLE = [400, 404];

/** People copy paths from the command line. */
const MOUNT = /^\/etc\/pve(?=\/|$)/;

/** Opens the changes in `place`; returns a function that shows where an address leads. They follow what happens. */
export function openChanges(place, signal) {
  const known = { route: {}, listedRoute: undefined, changes: undefined, next: null, isExtended: false, blame: undefined, refusal: '', lines: undefined };
  const draw = oncePerFrame(() => render(page(known, on), place), signal);
  const take = found => {
    Object.assign(known, found);
    draw();
  };
  const asked = async (route, before) => {
    const { path, guest, setting, by, until } = route;
    const page = await ask('changes', { path, guest, setting, by, until, before, limit: PAGE }, signal);
    return page.changes.length || !page.next ? page : { ...await asked(route, page.next), unsearched: page.unsearched };
  };
  /** The newest changes, and below them the older ones that were asked for. */
  const renewed = async route => {
    let page = await asked(route);
    while (known.isExtended && page.next > known.changes[0]?.index) {
      page = joined(page, await asked(route, page.next));
    }
    return page;
  };
  const more = async () => {
    const { route, next } = known;
    known.isExtended = true;
    const older = await asked(route, next);
    if (route === known.route && next === known.next) {
      take(joined(known, older));
    }
  };
  const read = async () => {
    const { route } = known;
    const takeIfCurrent = found => route === known.route && take(found);
    try {
      const page = await renewed(route);
      const blame = route.guest && await blameOf(route, signal);
      takeIfCurrent({ ...(known.isExtended ? joined(page, known) : page), unsearched: page.unsearched, blame, refusal: '', failure: '', listedRoute: route });
    } catch (problem) {
      const none = { changes: [], next: null, unsearched: undefined, blame: undefined };
      if (UNUSABLE.includes(problem.status)) {
        takeIfCurrent({ ...none, refusal: problem.message, failure: '' });
      } else {
        takeIfCurrent({ ...(route === known.listedRoute ? {} : none), failure: reasonOf(problem) });
      }
    }
  };
  const filter = values => {
    const { path, guest, setting, by, until } = { ...known.route, ...values };
    go(address('changes', path, { guest, setting, by, until }), { replace: true });
  };
  const typed = valuesOf => onceQuiet(event => filter(valuesOf(event.target.value.trim())), QUIET_MILLIS, signal);
  const on = {
    more: () => more().catch(report),
    guest: typed(guest => ({ guest, path: '' })),
    setting: typed(setting => ({ setting })),
    path: typed(path => ({ path: path.replace(MOUNT, ''), guest: '' })),
    by: typed(by => ({ by })),
    until: event => {
      const until = new Date(event.target.value);
      filter({ until: until < Date.now() ? until.toISOString() : '' }); // nothing is newer than now
    },
  };

  const readSoon = onceQuiet(() => known.route.until || read(), QUIET_MILLIS, signal);
  follow('change', readSoon, signal);
  follow('log', line => {
    take({ lines: [line, ...(known.lines ?? [])].slice(0, LINES_SHOWN) });
    readSoon(); // it may name the user of a change
  }, signal);
  follow('gap', read, signal);
  const readLog = () => withFailure('logFailure', ask('log', { limit: LINES_SHOWN }, signal)).then(take);
  follow('gap', readLog, signal);
  readLog();
  return route => {
    Object.assign(known, { route, isExtended: false });
    showFilters(place, route);
    read();
  };
}

/** The settings of the guest. Without a time, their only warning is that of the banner. */
async function blameOf({ guest, until }, signal) {
  const blame = await ask('blame', { guest, at: until }, signal);
  return until ? blame : { ...blame, warnings: [] };
}

/** A page, continued by what another has before its end. A change that has got further steps is in the newer one. */
function joined(newer, older) {
  const shown = new Set(newer.changes.map(change => change.firstIndex));
  const rest = older.changes.filter(change => change.index < newer.next && !shown.has(change.firstIndex));
  return { unsearched: newer.unsearched, changes: [...newer.changes, ...rest], next: newer.next && older.next && Math.min(newer.next, older.next) };
}

/** A link may change the filters. The field in which somebody types is left alone. */
function showFilters(place, route) {
  for (const input of place.querySelectorAll('input[type=search]:not(:focus)')) {
    input.value = route[input.name] ?? '';
  }
}

function isFiltered({ path, guest, setting, by, until }) {
  return [path, guest, setting, by, until].some(Boolean);
}

function page({ route, changes, next, unsearched, blame, refusal, failure, lines, logFailure }, on) {
  const field = (name, label, hint) => html`
    <label>${label} <input type="search" name=${name} placeholder=${hint} value=${route[name] ?? ''} @input=${on[name]}></label>`;
  return html`
    <div class="columns">
      <section class="card">
        <h1>Changes</h1>
        <div class="filters fields">
          ${field('guest', 'Guest', 'id or name')}
          ${field('setting', 'Setting', 'memory, net*')}
          ${field('path', 'Path', 'path')}
          ${field('by', 'By', 'user, program')}
          <label>Until <input type="datetime-local" value=${route.until ? localTime(route.until) : ''} @change=${on.until}></label>
        </div>
        ${unsearched ? html`<p class="quiet">${unsearched}</p>` : nothing}
        ${listed(changes, changeList, refusal || (isFiltered(route) ? 'No such change is recorded.' : 'No change is recorded.'), failure)}
        ${next ? html`<button class="more" @click=${on.more}>Older</button>` : nothing}
      </section>
      <section class="card">
        ${blame ? html`
          <h2>${blame.guest.destroyed && !route.until ? 'Last settings' : 'Settings'} of ${blame.guest.object}</h2>
          ${blameList(blame)}` : html`
          <h2>Cluster log</h2>
          ${listed(lines, logList, 'No lines yet.', logFailure)}`}
      </section>
    </div>`;
}

/** A time as the input for one has it: that of the clock on the wall. Empty for words such as '-2h'. */
function localTime(text) {
  const time = new Date(text);
  return isNaN(time) ? '' : new Date(time - time.getTimezoneOffset() * 60_000).toISOString().slice(0, 16);
}
