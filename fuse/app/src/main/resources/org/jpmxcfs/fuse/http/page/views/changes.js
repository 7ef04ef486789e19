/** All changes, the newest first, as they come; beside those of a guest, who set each of its settings. */
import { html } from '../lib/lit-html.js';
import { answerTo, listOf } from '../answers.js';
import { amend, amended } from '../route.js';
import { sentence } from '../text.js';
import { blameList } from '../parts/blame.js';
import { changeList } from '../parts/changes.js';
import { textField, timeField } from '../parts/fields.js';
import { clusterLog } from '../parts/log.js';
import { listed, moreButton, rowsOf, shown } from '../parts/waiting.js';

const LINES_SHOWN = 100;

/** The values of the URL that /changes takes under the same names. */
const FILTERS = ['about', 'setting', 'search', 'by', 'since', 'until'];

/** The view for a URL. */
export function changesView(route) {
  const filter = Object.fromEntries(FILTERS.map(name => [name, route[name]?.trim()]));
  if (filter.until?.endsWith('Z') && Date.parse(filter.until) > Date.now()) {
    filter.until = undefined; // the present minute has not ended, and the node refuses a future time
  }
  const list = listOf('changes', filter, { field: 'changes', cursor: 'before', rows: rowsOf(route.rows) });
  const field = (draw, label, name, how) => html`
    <label>${label} ${draw(name, route[name], how, value => amend({ [name]: value, rows: undefined }))}</label>`;
  return html`
    <div class="view changes-view columns">
      <section class="card">
        <h1>Changes</h1>
        <div class="filters fields">
          ${field(textField, 'Guest or path', 'about', 'id, name, path')}
          ${field(textField, 'Setting', 'setting', 'memory, net*')}
          ${field(textField, 'Search', 'search', 'words of a row')}
          ${field(textField, 'By', 'by', 'user, program')}
          ${field(timeField, 'Since', 'since', 'start')}
          ${field(timeField, 'Until', 'until', 'end')}
        </div>
        ${shown(list, answer => rows(answer, Object.values(filter).some(Boolean)))}
      </section>
      <section class="card">${list.answer?.guest ? settings(list.answer.guest, filter) : clusterLog(LINES_SHOWN)}</section>
    </div>`;
}

function rows(list, isFiltered) {
  const { changes, notes, unsearched } = list;
  return html`
    ${[...notes, unsearched].filter(Boolean).map(note => html`<p class="quiet note">${sentence(note)}</p>`)}
    ${listed(changes, changeList, isFiltered ? 'No such change is recorded.' : 'No change is recorded.')}
    ${moreButton(list, 'Older', count => amend({ rows: count }))}`;
}

function settings({ object, destroyed }, { about, until }) {
  return html`
    <h2>${destroyed && !until ? 'Last settings' : 'Settings'} of ${object}</h2>
    ${shown(answerTo('blame', { guest: about, at: until }), blame => blameList(blame, setting => amended({ setting, rows: undefined })))}`;
}
