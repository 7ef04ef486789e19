/** Guests by the node that they are on, and their moves. */
import { html, nothing, render } from '../lib/lit-html.js';
import { ask } from '../api.js';
import { follow } from '../live.js';
import { oncePerFrame, onceQuiet } from '../pace.js';
import { address } from '../route.js';
import { counted, moment, number } from '../text.js';
import { guestText, person } from '../parts/changes.js';
import { report } from '../parts/notice.js';
import { failed, listed, withFailure } from '../parts/waiting.js';

const GUEST_KINDS = { qemu: 'VM', lxc: 'container' };
const PAGE = 200;
const MOVES_SHOWN = 50;
const QUIET_MILLIS = 150;

/** Opens the guests in `place`; they follow what happens until `signal` is aborted. */
export function openGuests(place, signal) {
  const known = { total: undefined, nodes: [], guests: [], next: null, moves: undefined, node: undefined, search: '' };
  const draw = oncePerFrame(() => render(page(known, on), place), signal);
  const take = found => {
    Object.assign(known, found);
    draw();
  };
  const asked = more => ask('guests', { node: known.node, search: known.search, limit: PAGE, ...more }, signal);
  const read = () => {
    withFailure('failure', asked()).then(take);
    withFailure('movesFailure', ask('guests/moves', { limit: MOVES_SHOWN }, signal).then(({ moves }) => ({ moves }))).then(take);
  };
  const readSoon = onceQuiet(read, QUIET_MILLIS, signal);
  const on = {
    more: () => asked({ after: known.next }).then(({ guests, next }) => take({ guests: [...known.guests, ...guests], next }), report),
    node: name => {
      known.node = name === known.node ? undefined : name;
      read();
    },
    search: event => {
      known.search = event.target.value.trim();
      readSoon();
    },
  };

  follow('change', ({ path }) => path.endsWith('.conf') && readSoon(), signal);
  follow('gap', read, signal);
  read();
}

function page({ total, nodes, guests, next, failure, moves, movesFailure, node }, on) {
  return html`
    <div class="columns">
      <section class="card">
        <h1>${total === undefined ? 'Guests' : counted(total, 'guest')}</h1>
        <div class="filters">
          ${nodes.map(({ name, guests: count }) => html`
            <button aria-pressed=${name === node} @click=${() => on.node(name)}>${name} <b>${number(count)}</b></button>`)}
          <input type="search" placeholder="Name or number" aria-label="Name or number of a guest" @input=${on.search}>
        </div>
        ${failed(failure)}
        <ul class="guests">
          ${guests.map(guest => html`
            <li><a href=${address('files', guest.path)}><b>${guest.id}</b>${guestText(guest.name)} <span class="quiet">${GUEST_KINDS[guest.type] ?? guest.type} on ${guest.node}</span></a></li>`)}
        </ul>
        ${next ? html`<button class="more" @click=${on.more}>More</button>` : nothing}
      </section>
      <section class="card">
        <h2>Moves</h2>
        ${listed(moves, all => html`<ol class="moves">${all.map(move)}</ol>`, 'No move of a guest is recorded.', movesFailure)}
      </section>
    </div>`;
}

function move({ guest, from, to, change }) {
  return html`
    <li>
      <a href=${address('files', change.to, { to: change.index })}><b>${guest}</b>${guestText(change.guestName)} ${from} → ${to}</a>
      <span class="quiet">${moment(change.timeMillis)} by ${person(change)}</span>
    </li>`;
}
