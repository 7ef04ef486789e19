/** The frame of the page: who is logged in, which view is open, and whether the node still answers. */
import { session } from './api.js';
import { connect } from './live.js';
import { current } from './route.js';
import { openBanner } from './parts/banner.js';
import { report } from './parts/notice.js';
import { openSearch } from './parts/search.js';
import { openChanges } from './views/changes.js';
import { openFiles } from './views/files.js';
import { openGuests } from './views/guests.js';
import { openNode } from './views/node.js';
import { openOverview } from './views/overview.js';

/** How each view opens; one whose address can say more returns a function that takes each new address. */
const VIEWS = {
  overview: openOverview,
  files: openFiles,
  changes: openChanges,
  guests: openGuests,
  node: openNode,
};

const content = document.getElementById('content');
let open = { view: undefined, closing: new AbortController(), turnTo: undefined };

function turn() {
  const route = current();
  const view = VIEWS[route.view] ? route.view : 'overview';
  if (view !== open.view) {
    open.closing.abort();
    const place = document.createElement('div');
    place.className = `view ${view}-view`;
    content.replaceChildren(place);
    const closing = new AbortController();
    open = { view, closing, turnTo: VIEWS[view](place, closing.signal) };
    mark(view);
  }
  open.turnTo?.(route);
}

function mark(view) {
  for (const link of document.querySelectorAll('nav a')) {
    link.toggleAttribute('aria-current', link.dataset.view === view);
  }
}

async function begin() {
  const { node, cluster, lastIndex } = await session();
  const name = cluster || node;
  document.getElementById('cluster').textContent = name;
  document.title = `${name} · jpmxcfs`;
  connect(lastIndex);
}

openBanner(new AbortController().signal);
addEventListener('hashchange', turn);
openSearch(document.getElementById('search'));
begin().catch(report);
turn();
