/** The members of the cluster: how each is, and how it was in the last hour. */
import { html } from '../lib/lit-html.js';
import { counted, micros, number } from '../text.js';
import { hourBar } from './hour.js';

const DAY_SECONDS = 86_400;
const EXPIRES_SOON_DAYS = 30;
const LAG_MAX = 100;
const LAG_PER_MEMBER_MAX = 8; // with HA, a node appends up to 7 entries between two reports of the lag

/** How many entries a member may be behind and still count as well. */
function isBehind(member, memberCount) {
  return member.online && member.lag > Math.max(LAG_MAX, LAG_PER_MEMBER_MAX * memberCount);
}

/** Days until a member's certificate expires; undefined where it has none. */
function certificateDays(member) {
  const end = member.certificateEndTime;
  return end ? Math.floor((end - Date.now() / 1000) / DAY_SECONDS) : undefined;
}

/** Whether somebody should see to a member's certificate. */
function expiresSoon(member) {
  return certificateDays(member) < EXPIRES_SOON_DAYS;
}

/** What is told of each member, where there is something to tell of any. */
const COLUMNS = [
  { title: 'Behind', has: member => member.online && Number.isInteger(member.lag), text: behind },
  { title: 'Round trip', has: member => member.online && member.roundTripMicros, text: member => micros(member.roundTripMicros) },
  { title: 'Certificate', has: member => member.certificateEndTime, text: certificate },
  { title: 'Version', has: member => member.version, text: member => member.version },
];

/** All members as a table. While the node that reports on them `isSilent`, only their past is known. */
export function memberTable(members, samples, isSilent) {
  const columns = COLUMNS.filter(({ has }) => !isSilent && members.some(has));
  return html`
    <table class="members">
      <thead>
        <tr><th>Member</th><th>Last hour</th>${columns.map(({ title }) => html`<th>${title}</th>`)}</tr>
      </thead>
      <tbody>${members.map(member => row(member, members.length, columns, samples, isSilent))}</tbody>
    </table>`;
}

function row(member, memberCount, columns, samples, isSilent) {
  const [state, words] = isSilent
    ? (member.self ? ['away', 'does not answer'] : ['pending', 'unknown'])
    : [stateOf(member, memberCount), member.online ? member.role : 'offline'];
  return html`
    <tr data-member=${member.name}>
      <th scope="row">
        <span class="dot ${state}"></span>${member.name}
        <span class="quiet">${[member.kind, words].filter(Boolean).join(', ')}</span>
      </th>
      <td class="bar">${hourBar(samples, sample => stateThen(sample, member.name))}</td>
      ${columns.map(({ title, has, text }) => html`
        <td data-label=${title} class=${title === 'Certificate' && expiresSoon(member) ? 'warn' : ''}>
          ${has(member) ? text(member) : html`<span class="quiet">–</span>`}
        </td>`)}
    </tr>`;
}

function behind({ lag }) {
  return lag === 0 ? 'in step' : counted(lag, 'change');
}

function certificate(member) {
  const days = certificateDays(member);
  return days < 0 ? 'expired' : `${number(days)} days`;
}

function stateOf(member, memberCount) {
  return member.online ? (isBehind(member, memberCount) ? 'slow' : 'well') : 'away';
}

function stateThen(sample, name) {
  const member = sample.members.find(other => other.name === name);
  return member && stateOf(member, sample.members.length);
}
