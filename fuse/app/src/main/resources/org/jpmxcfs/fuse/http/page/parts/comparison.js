/** The choice of a version of a file or directory, and what differs between two. */
import { html, nothing } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';
import { counted, moment } from '../text.js';
import { person } from './changes.js';
import { diff } from './diff.js';
import { listed } from './waiting.js';

/**
 * A choice among the versions of /versions, beside the button that brings the chosen one back.
 *
 * @param chosen what /version tells of it; it need not be among the listed ones
 * @param on what to do when somebody would `pick` an entry, or `restore` the version with these words
 */
export function versionChoice(label, { versions, original }, chosen, on) {
  const options = versions.map(version => ({ index: version.after, text: versionText(version) }));
  if (original) {
    options.push({ index: original.index, text: versionText(null) });
  }
  const text = chosen.state || chosen.change ? versionText(chosen.change) : 'before it existed';
  const index = chosen.change?.after ?? (chosen.state && original ? original.index : chosen.index);
  if (!options.some(option => option.index === index)) {
    options.push({ index, text });
  }
  return html`
    <div class="side">
      <label>${label}
        <select @change=${event => on.pick(Number(event.target.value))}>
          ${options.map(option => html`<option value=${option.index} .selected=${live(option.index === index)}>${option.text}</option>`)}
        </select>
      </label>
      <button class="restore" ?disabled=${chosen.newest} title=${chosen.newest ? 'This is the newest recorded version' : nothing}
        @click=${() => on.restore(text)}>Restore…</button>
    </div>`;
}

function versionText(change) {
  return change ? `${moment(change.timeMillis)}, ${person(change)}, #${change.index}` : 'the start of the history';
}

/** What /compare tells. */
export function differences({ files, more }) {
  return html`
    ${listed(files, all => all.map(diff), 'No content differs.')}
    ${more ? html`<p class="empty">Not shown: ${counted(more, 'further file')}.</p>` : nothing}`;
}
