/**
 * What happens in the cluster, as it happens. One stream serves the whole page. It goes on after an interruption with
 * the entry behind the last one that was seen.
 *
 * Events: `change` and `log` with what happened as `detail`, `lost` and `found` when the node stops and begins to answer,
 * and `gap` when all that is shown must be asked for again: some changes cannot be told, or questions had no answer.
 */
import { session } from './api.js';
import { report } from './parts/notice.js';

const RETRY_MILLIS = 3_000;

const news = new EventTarget();
let lastIndex;
let isLost = false;

/** Calls `listener` with what each event of this type tells, until `signal` is aborted. */
export function follow(type, listener, signal) {
  news.addEventListener(type, event => listener(event.detail), { signal });
}

/** Begins with the changes after this entry. */
export function connect(since) {
  lastIndex ??= since;
  const stream = new EventSource(`/api/v1/watch?edits=true&since=${lastIndex}`);
  stream.onopen = () => tellWhether(false);
  stream.onerror = () => {
    tellWhether(true);
    // The browser tries again by itself, except where the answer was a refusal.
    if (stream.readyState === EventSource.CLOSED) {
      session().catch(problem => problem.status === 401 && report(problem)); // it ends with the daemon
      setTimeout(connect, RETRY_MILLIS);
    }
  };
  stream.addEventListener('change', event => {
    lastIndex = Number(event.lastEventId);
    announce('change', JSON.parse(event.data));
  });
  stream.addEventListener('log', event => announce('log', JSON.parse(event.data)));
  stream.addEventListener('gap', event => {
    const gap = JSON.parse(event.data);
    lastIndex = Math.max(lastIndex, gap.to);
    announce('gap', gap);
  });
}

function tellWhether(lost) {
  if (lost !== isLost) {
    isLost = lost;
    announce(lost ? 'lost' : 'found');
    if (!lost) {
      announce('gap');
    }
  }
}

/** Passes an event on to all who follow its type. */
export function announce(type, detail) {
  news.dispatchEvent(new CustomEvent(type, { detail }));
}
