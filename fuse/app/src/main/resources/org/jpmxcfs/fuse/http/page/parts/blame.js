/** The settings of a guest, each with the change that set it. */
import { html } from '../lib/lit-html.js';
import { address } from '../route.js';
import { moment } from '../text.js';
import { signature } from './changes.js';

/** What /blame tells, without snapshots. Each setting leads to its changes. */
export function blameList(blame) {
  return html`${(blame.warnings ?? []).map(warning => html`<p class="notice bad">${warning}</p>`)}${settingList(blame)}`;
}

function settingList({ guest, settings }) {
  const shown = settings.filter(({ internal }) => !internal);
  if (!guest || shown.length === 0) {
    return html`<p class="empty">There are no settings at this moment.</p>`;
  }
  return html`
    <ul class="blame">
      ${shown.map(({ label, setting, value, change }) => html`
        <li>
          <a href=${address('changes', '', { guest: guest.id, setting })}>
            <b>${label}</b>
            <code>${value}</code>
            <span class="who">${change ? html`#${change.index} ${change.changeName}, ${moment(change.timeMillis)}, ${signature(change)}` : 'older than the history'}</span>
          </a>
        </li>`)}
    </ul>`;
}
