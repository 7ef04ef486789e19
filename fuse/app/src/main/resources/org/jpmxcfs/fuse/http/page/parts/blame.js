/** The settings of a guest or a file, each with the change that set or removed it. */
import { html } from '../lib/lit-html.js';
import { moment } from '../text.js';
import { signature } from './changes.js';
import { listed } from './waiting.js';

/**
 * What /blame tells, without snapshots.
 *
 * @param addressOf gives the URL of the changes of a setting
 */
export function blameList({ settings, removed }, addressOf) {
  const row = ({ label, setting, value, lastValue, change }) => html`
    <li class=${value === null ? 'removed' : ''}>
      <a href=${addressOf(setting)}>
        <b>${label}</b>
        <code>${value ?? html`(removed) <del>${lastValue}</del>`}</code>
        <span class="who">${change ? html`#${change.index} ${change.changeName}, ${moment(change.timeMillis)}, ${signature(change)}` : 'older than the history'}</span>
      </a>
    </li>`;
  return listed(
    [...settings, ...removed].filter(({ internal }) => !internal),
    all => html`<ul class="blame">${all.map(row)}</ul>`,
    'There are no settings at this moment.');
}
