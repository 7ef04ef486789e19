/** How something was in the last hour: a bar of minutes, coloured by the worst that happened in each. */
import { html, svg } from '../lib/lit-html.js';
import { clock } from '../text.js';

const MINUTES = 60;
const MINUTE_MILLIS = 60_000;

/**
 * The bar for one member.
 *
 * @param samples samples of the last hour, oldest first
 * @param stateOf what a sample says: 'well', 'slow' or 'away'; undefined for nothing
 */
export function hourBar(samples, stateOf) {
  const end = Math.ceil((samples.at(-1)?.timeMillis ?? Date.now()) / MINUTE_MILLIS);
  const worst = new Array(MINUTES).fill('unknown');
  const order = ['unknown', 'well', 'slow', 'away'];
  for (const sample of samples) {
    const minute = MINUTES - end + Math.floor(sample.timeMillis / MINUTE_MILLIS);
    const state = stateOf(sample) ?? 'unknown';
    if (order.indexOf(state) > order.indexOf(worst[minute])) {
      worst[minute] = state;
    }
  }
  const away = worst.filter(state => state === 'away').length;
  const label = away ? `away in ${away} of the last 60 minutes` : 'never away in the last hour';
  return html`
    <svg class="hour" viewBox="0 0 ${MINUTES * 4} 20" preserveAspectRatio="none" role="img" aria-label=${label}>
      ${worst.map((state, minute) => bar(state, minute, (end - MINUTES + minute) * MINUTE_MILLIS))}
    </svg>`;
}

function bar(state, minute, start) {
  return svg`
    <rect class=${state} x=${minute * 4} y="0" width="3" height="20" rx="1">
      <title>${clock(start).slice(0, 5)} ${state}</title>
    </rect>`;
}
