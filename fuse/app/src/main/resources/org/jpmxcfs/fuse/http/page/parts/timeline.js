/** The versions of one file or directory, the newest first; choosing one shows what its change did. */
import { html, nothing } from '../lib/lit-html.js';
import { amend, amended } from '../route.js';
import { day } from '../text.js';
import { clockOf, gapText, signature, summaryText } from './changes.js';
import { moreButton } from './waiting.js';

/**
 * The time line for an answer of /versions.
 *
 * @param chosen the answer of /version for the selected version; undefined while it loads
 */
export function timeline(list, chosen) {
  const { versions, original, next } = list;
  const link = (values, isChosen, content) => html`
    <li><a href=${amended({ from: undefined, ...values })} aria-current=${isChosen ? 'true' : nothing}>${content}</a></li>`;
  return html`
    <ol class="timeline" aria-label="Time line" @keydown=${onKey}>
      ${versions.map((version, at) => html`
        ${at > 0 && day(version.timeMillis) === day(versions[at - 1].timeMillis) ? nothing : html`<li class="day">${day(version.timeMillis)}</li>`}
        ${link({ to: version.after }, version.index === chosen?.change?.index, html`
          <span class="mark ${version.effect}">${version.effect}</span> <time>${clockOf(version)}</time>
          ${gapText(version)}
          <span class="name" title=${summaryText(version)}>${summaryText(version)}</span>
          <span class="who">${signature(version)} #${version.index} ${version.changeName}</span>`)}`)}
      ${original ? link({ to: original.index, show: 'content' }, chosen?.change === null, html`<span class="mark">original</span> <span class="who">older than the history</span>`) : nothing}
      ${next ? html`<li>${moreButton(list, 'Older', rows => amend({ rows }))}</li>` : nothing}
    </ol>`;
}

function onKey(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  const links = [...event.currentTarget.querySelectorAll('a')];
  const next = links[links.indexOf(event.target) + step];
  if (next) {
    event.preventDefault();
    next.focus();
  }
}
