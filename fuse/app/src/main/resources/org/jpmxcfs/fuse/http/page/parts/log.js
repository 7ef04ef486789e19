/** Lines of the cluster log. */
import { html } from '../lib/lit-html.js';
import { clock, moment } from '../text.js';

const WARNING = 4;
const ERROR = 3;

/** Lines, the newest first. */
export function logList(lines) {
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
