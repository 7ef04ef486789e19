/** The settings of a guest or a file, each with the change that set or removed it. */
import { html } from '../lib/lit-html.js';
import { momentOf, signature } from './changes.js';
import { listed } from './waiting.js';

/**
 * What /blame tells, without snapshots.
 *
 * @param addressOf gives the URL of the changes of a setting; a guest's uid is none, and leads to all changes
 */
export function blameList({ guest, settings, removed }, addressOf) {
  const row = ({ label, section, setting, value, lastValue, change }) => html`
    <li class=${value === null ? 'removed' : ''}>
      <a href=${addressOf(section === 'identity' ? undefined : setting)}>
        <b>${label}</b>
        <code>${value ?? html`(removed) <del>${lastValue}</del>`}</code>
        <span class="who">${change ? html`#${change.index} ${change.changeName}, ${momentOf(change)}, ${signature(change)}` : 'older than the history'}</span>
      </a>
    </li>`;
  return listed(
    [...settings, ...removed].filter(({ internal }) => !internal),
    all => html`<ul class="blame">${all.map(row)}</ul>`,
    guest ? 'There are no settings at this moment.' : 'The history knows no settings in this version. The time line shows who changed the file.');
}
