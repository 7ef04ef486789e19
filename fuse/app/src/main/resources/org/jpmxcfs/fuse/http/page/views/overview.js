/** What an administrator wants to know first: is the cluster well, and what changed? */
import { html } from '../lib/lit-html.js';
import { answerTo, listOf } from '../answers.js';
import { address } from '../route.js';
import { isSilent, nodeStatus } from '../parts/banner.js';
import { changeList } from '../parts/changes.js';
import { baselineCard, findingsCard, trialCard } from '../parts/intended.js';
import { clusterLog } from '../parts/log.js';
import { memberTable } from '../parts/members.js';
import { unknownVerdict, verdict } from '../parts/verdict.js';
import { listed, shown } from '../parts/waiting.js';

const MEMBERS_AGAIN_MILLIS = 1_000;
const SAMPLES_AGAIN_MILLIS = 10_000;
const HEALTH_AGAIN_MILLIS = 10_000;
const CHANGES_SHOWN = 12;
const LINES_SHOWN = 12;

/** The view. */
export function overviewView() {
  const { answer: status } = nodeStatus();
  const { answer: cluster } = answerTo('members', {}, { everyMillis: MEMBERS_AGAIN_MILLIS });
  const { answer: { samples } = { samples: [] } } = answerTo('samples', {}, { everyMillis: SAMPLES_AGAIN_MILLIS });
  const check = answerTo('check');
  const newest = listOf('changes', {}, { field: 'changes', cursor: 'before', rows: CHANGES_SHOWN });
  return html`
    <div class="view overview-view">
      ${isSilent() || !status || !cluster ? unknownVerdict() : verdict(healthOf(status, cluster), status, cluster, check)}
      ${trialCard(status?.trial)}
      <section class="card">${memberTable(cluster?.members ?? [], samples, isSilent())}</section>
      ${baselineCard(status?.baseline)}
      ${findingsCard(check)}
      <div class="columns">
        <section class="card">
          <h2>What changed <a href=${address('changes')}>All changes</a></h2>
          ${shown(newest, ({ changes }) => listed(changes, changeList, 'No change is recorded.'))}
        </section>
        <section class="card">${clusterLog(LINES_SHOWN)}</section>
      </div>
    </div>`;
}

/** The verdict costs the daemon more than the status. It is asked for less often, and is dropped when the cluster changes. */
function healthOf({ quorate, trouble, whyNotRecording }, { members, hasQuorum }) {
  const key = [quorate, hasQuorum, trouble, whyNotRecording, members.map(member => member.online)];
  return answerTo('health', {}, { everyMillis: HEALTH_AGAIN_MILLIS, key }).answer;
}
