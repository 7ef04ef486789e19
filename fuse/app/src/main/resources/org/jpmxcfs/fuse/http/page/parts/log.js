/** Lines of the cluster log. */
import { html } from '../lib/lit-html.js';
import { answerTo } from '../answers.js';
import { clock, moment } from '../text.js';
import { listed, shown } from './waiting.js';

const WARNING = 4;
const ERROR = 3;

/** The newest lines, at most `limit`, below their heading. */
export function clusterLog(limit) {
  return html`<h2>Cluster log</h2>${shown(answerTo('log', { limit }), ({ lines }) => listed(lines, logList, 'No lines yet.'))}`;
}

function logList(lines) {
  return html`
    <ol class="log">
      ${lines.map(({ time, pri, node, tag, msg }) => html`
        <li class=${pri <= ERROR ? 'error' : pri === WARNING ? 'warning' : ''}>
          <time title=${moment(time * 1000)}>${clock(time * 1000)}</time>
          <span class="who"><b>${node}</b> ${tag}</span>
          <span class="text">${msg}</span>
        </li>`)}
    </ol>`;
}
