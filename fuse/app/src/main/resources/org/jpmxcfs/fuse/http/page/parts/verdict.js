/** Whether all is well, in a sentence; else what is wrong, the worst first. */
import { html } from '../lib/lit-html.js';
import { counted } from '../text.js';

const STATES = { OK: 'well', WARNING: 'slow', UNKNOWN: 'slow', CRITICAL: 'away' };

/** Shows the daemon's verdict, which is that of `jpmxcfs health`; `health` is undefined until it has answered. */
export function verdict(health, status, cluster, check) {
  const words = ({ text }) => (text === status.whyNotRecording ? 'Not recording' : text); // the banner has the reason
  const faults = health?.reasons.filter(({ level }) => level !== 'OK').map(words) ?? [];
  const state = health ? STATES[health.level] : 'pending';
  const well = check.answer?.findings.length === 0 && !check.problem ? 'All is well' : 'The service is healthy';
  return html`
    <section class="verdict ${state}" aria-label="Verdict">
      <h1><span class="dot ${state}"></span>${health ? faults[0] ?? well : 'Checking the health…'}</h1>
      ${faults.slice(1).map(fault => html`<p>${fault}</p>`)}
      <p>${summary(status, cluster)}</p>
    </section>`;
}

/** Stands for the verdict while the node does not answer. */
export function unknownVerdict() {
  return html`
    <section class="verdict pending" aria-label="Verdict">
      <h1><span class="dot pending"></span>The health is unknown</h1>
    </section>`;
}

function summary({ tree }, { members, hasQuorum }) {
  const online = members.filter(member => member.online).length;
  const who = members.length > 1 ? `${online} of ${counted(members.length, 'member')} online` : 'A single node';
  const order = members.length > 1 && hasQuorum ? ', with quorum' : '';
  return `${who}${order}, ${counted(tree.guests, 'guest')}.`;
}
