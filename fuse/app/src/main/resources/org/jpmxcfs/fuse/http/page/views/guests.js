/** Guests by the node that they are on, and their moves. */
import { html } from '../lib/lit-html.js';
import { answerTo, listOf } from '../answers.js';
import { address, amend } from '../route.js';
import { counted, moment, number } from '../text.js';
import { guestText, person } from '../parts/changes.js';
import { textField } from '../parts/fields.js';
import { listed, moreButton, rowsOf, shown } from '../parts/waiting.js';

const GUEST_KINDS = { qemu: 'VM', lxc: 'container' };

/** The view for a URL. */
export function guestsView({ node, search, rows, moves }) {
  const { answer: all } = answerTo('guests', { limit: 1 });
  const found = listOf('guests', { node, search: search?.trim() }, { field: 'guests', cursor: 'after', rows: rowsOf(rows) });
  const moved = listOf('guests/moves', {}, { field: 'moves', cursor: 'before', rows: rowsOf(moves) });
  return html`
    <div class="view guests-view columns">
      <section class="card">
        <h1>${all ? counted(all.total, 'guest') : 'Guests'}</h1>
        <div class="filters">
          ${nodeButtons(all?.nodes ?? [], node)}
          <label>Guest ${textField('search', search, 'name or number', text => amend({ search: text, rows: undefined }))}</label>
        </div>
        ${shown(found, list => html`
          ${listed(list.guests, guestList, node || search ? 'No guest matches.' : 'There are no guests.')}
          ${moreButton(list, 'More', count => amend({ rows: count }))}`)}
      </section>
      <section class="card">
        <h2>Moves</h2>
        ${shown(moved, list => html`
          ${listed(list.moves, items => html`<ol class="moves">${items.map(move)}</ol>`, 'No move of a guest is recorded.')}
          ${moreButton(list, 'Older', count => amend({ moves: count }))}`)}
      </section>
    </div>`;
}

/** The chosen node has a button also without guests. */
function nodeButtons(nodes, chosen) {
  const counts = new Map(nodes.map(({ name, guests }) => [name, guests]));
  const names = [...new Set([...counts.keys(), chosen])].filter(Boolean).sort();
  return names.map(name => html`
    <button aria-pressed=${name === chosen} @click=${() => amend({ node: name === chosen ? undefined : name, rows: undefined })}
      >${name} <b>${number(counts.get(name) ?? 0)}</b></button>`);
}

function guestList(guests) {
  return html`
    <ul class="guests">
      ${guests.map(guest => html`
        <li><a href=${address('files', guest.path)}><b>${guest.id}</b>${guestText(guest.name)} <span class="quiet">${GUEST_KINDS[guest.type] ?? guest.type} on ${guest.node}</span></a></li>`)}
    </ul>`;
}

function move({ guest, from, to, change }) {
  return html`
    <li>
      <a href=${address('files', change.to, { to: change.index })}><b>${guest}</b>${guestText(change.guestName)} ${from} → ${to}</a>
      <span class="quiet">${moment(change.timeMillis)} by ${person(change)}</span>
    </li>`;
}
