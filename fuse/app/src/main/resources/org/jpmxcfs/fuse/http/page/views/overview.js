/** What an administrator wants to know first: is the cluster well, and what changed? */
import { html, render } from '../lib/lit-html.js';
import { ask } from '../api.js';
import { follow } from '../live.js';
import { oncePerFrame, onceQuiet, repeatedly } from '../pace.js';
import { address } from '../route.js';
import { isSilent } from '../parts/banner.js';
import { changeList } from '../parts/changes.js';
import { baselineCard, findingsCard, trialCard } from '../parts/intended.js';
import { logList } from '../parts/log.js';
import { memberTable } from '../parts/members.js';
import { report } from '../parts/notice.js';
import { unknownVerdict, verdict } from '../parts/verdict.js';
import { listed, withFailure } from '../parts/waiting.js';

const LOOK_AGAIN_MILLIS = 2_000;
const SAMPLES_AGAIN_MILLIS = 10_000;
const HEALTH_AGAIN_MILLIS = 10_000;
const CHANGES_SHOWN = 12;
const QUIET_MILLIS = 250;
const LINES_SHOWN = 12;

/** Opens the overview in `place`; it follows what happens until `signal` is aborted. */
export function openOverview(place, signal) {
  const known = { status: undefined, health: undefined, members: [], samples: [], changes: undefined, lines: undefined, findings: undefined };
  const draw = oncePerFrame(() => render(known.status ? page(known) : html`<p class="empty waiting">Waiting for the daemon…</p>`, place), signal);
  const take = found => {
    Object.assign(known, found);
    draw();
  };

  // The verdict costs the daemon more than the status, so it is renewed less often, and when the cluster changes.
  let judged = { cluster: '', millis: 0 };
  const judge = async (status, members) => {
    const cluster = JSON.stringify([status.quorate, status.trouble, members.map(member => member.online)]);
    if (cluster === judged.cluster && performance.now() - judged.millis < HEALTH_AGAIN_MILLIS) {
      return known.health;
    }
    if (cluster !== judged.cluster) {
      take({ health: undefined }); // the last verdict could contradict the members below it
    }
    const health = await ask('health', {}, signal);
    judged = { cluster, millis: performance.now() };
    return health;
  };
  const look = async () => {
    const [status, { members }] = await Promise.all([ask('status', {}, signal), ask('members', {}, signal)]);
    take({ status, members });
    take({ health: await judge(status, members) });
  };
  const sample = async () => {
    const { samples } = await ask('samples', {}, signal);
    take({ samples });
  };
  const readChanges = () => withFailure('changesFailure', ask('changes', { limit: CHANGES_SHOWN }, signal)).then(take);
  const read = () => {
    readChanges();
    ask('check', {}, signal).then(({ findings }) => take({ findings }), report);
    withFailure('logFailure', ask('log', { limit: LINES_SHOWN }, signal)).then(take);
  };

  const readChangesSoon = onceQuiet(readChanges, QUIET_MILLIS, signal);
  follow('change', readChangesSoon, signal);
  follow('log', readChangesSoon, signal); // a line may name the user of a change
  follow('log', line => take({ lines: [line, ...(known.lines ?? [])].slice(0, LINES_SHOWN) }), signal);
  follow('gap', read, signal);
  follow('condition', draw, signal);
  draw();
  repeatedly(look, LOOK_AGAIN_MILLIS, signal);
  repeatedly(sample, SAMPLES_AGAIN_MILLIS, signal);
  read();
}

function page({ status, health, members, samples, changes, changesFailure, lines, logFailure, findings }) {
  return html`
    ${isSilent() ? unknownVerdict() : verdict(health, status, members, findings)}
    ${trialCard(status.trial)}
    <section class="card">${memberTable(members, samples, isSilent())}</section>
    ${baselineCard(status.baseline)}
    ${findingsCard(findings)}
    <div class="columns">
      <section class="card">
        <h2>What changed <a href=${address('changes')}>All changes</a></h2>
        ${listed(changes, changeList, 'No change is recorded.', changesFailure)}
      </section>
      <section class="card">
        <h2>Cluster log</h2>
        ${listed(lines, logList, 'No lines yet.', logFailure)}
      </section>
    </div>`;
}
