/** Draws the page: its frame, and the view that the URL names. */
import { render } from './lib/lit-html.js';
import { answerTo, keepDrawing } from './answers.js';
import { followEvents } from './live.js';
import { current } from './route.js';
import { banner } from './parts/banner.js';
import { proposal } from './parts/proposal.js';
import { revealChosen } from './parts/reveal.js';
import { searchBox } from './parts/search.js';
import { changesView } from './views/changes.js';
import { filesView } from './views/files.js';
import { guestsView } from './views/guests.js';
import { nodeView } from './views/node.js';
import { overviewView } from './views/overview.js';

const VIEWS = new Map([
  ['overview', overviewView],
  ['files', filesView],
  ['changes', changesView],
  ['guests', guestsView],
  ['node', nodeView],
]);

const byId = id => document.getElementById(id);

function draw() {
  const route = current();
  const view = VIEWS.has(route.view) ? route.view : 'overview';
  const { answer: session } = answerTo('session', {}, { isFixed: true });
  if (session) {
    const name = session.cluster || session.node;
    render(name, byId('cluster'));
    document.title = `${name} · jpmxcfs`;
  }
  for (const link of document.querySelectorAll('nav a[data-view]')) {
    link.ariaCurrent = link.dataset.view === view ? 'page' : null;
  }
  render(banner(), byId('banner'));
  render(searchBox(), byId('search'));
  render(VIEWS.get(view)(route), byId('content'));
  render(proposal(), byId('dialog'));
  revealChosen();
}

// The hash names the view, so a link cannot lead to an element.
byId('skip').addEventListener('click', () => byId('content').focus());
keepDrawing(draw);
followEvents();
