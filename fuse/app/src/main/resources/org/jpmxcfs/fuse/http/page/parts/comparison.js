/** The choice of a version of a file or directory, and what differs between two. */
import { html, nothing } from '../lib/lit-html.js';
import { live } from '../lib/directives/live.js';
import { counted } from '../text.js';
import { momentOf, person } from './changes.js';
import { diff } from './diff.js';
import { listed } from './waiting.js';

/**
 * A choice among the versions of /versions, beside the button that brings the chosen one back.
 *
 * @param at the chosen moment, if it is known
 * @param chosen the answer of /version, which need not be a listed version; undefined while it loads
 * @param on the handlers: `pick(index)`, and `restore(index, label)`
 */
export function versionChoice(label, { versions, original }, at, chosen, on) {
  const options = versions.map(version => ({ index: version.after, text: versionText(version) }));
  if (original) {
    options.push({ index: original.index, text: versionText(null) });
  }
  const index = chosen ? chosen.change?.after ?? (chosen.state && original ? original : chosen).index : Number(at ?? -1);
  const text = !chosen ? '…' : chosen.state || chosen.change ? versionText(chosen.change) : 'before it existed';
  if (!options.some(option => option.index === index)) {
    options.push({ index, text });
  }
  return html`
    <div class="side">
      <label>${label}
        <select @change=${event => on.pick(Number(event.target.value))}>
          ${options.map(option => html`<option value=${option.index} .selected=${live(Object.is(option.index, index))}>${option.text}</option>`)}
        </select>
      </label>
      <button class="restore" ?disabled=${chosen?.newest} aria-disabled=${chosen ? nothing : 'true'}
        title=${chosen?.newest ? 'This is the newest recorded version' : nothing} @click=${() => chosen && on.restore(index, text)}>Restore…</button>
    </div>`;
}

function versionText(change) {
  return change ? `${momentOf(change)}, ${person(change)}, #${change.index}` : 'the start of the history';
}

/** The answer of /compare. */
export function differences({ files, more }) {
  return html`
    ${listed(files, all => all.map(diff), 'No content differs.')}
    ${more ? html`<p class="empty">Not shown: ${counted(more, 'further file')}.</p>` : nothing}`;
}
