/** When things are done: drawing once a frame however much happens, and looking again while somebody looks. */
import { report } from './parts/notice.js';

/** A function that has `draw` called before the next frame, once for all calls that came until then. */
export function oncePerFrame(draw, signal) {
  let isPlanned = false;
  return () => {
    if (isPlanned) {
      return;
    }
    isPlanned = true;
    requestAnimationFrame(() => {
      isPlanned = false;
      if (!signal.aborted) {
        draw();
      }
    });
  };
}

/** Does something now and again and again, with a pause between, as long as the page is seen and `signal` not aborted. */
export async function repeatedly(look, pauseMillis, signal) {
  while (!signal.aborted) {
    if (!document.hidden) {
      await look().catch(problem => problem.status === 0 || report(problem)); // the banner says that the node is silent
    }
    await pause(pauseMillis, signal);
  }
}

/** A function that calls `act` once nobody has called it for a while. */
export function onceQuiet(act, quietMillis, signal) {
  let timer;
  signal.addEventListener('abort', () => clearTimeout(timer));
  return (...what) => {
    clearTimeout(timer);
    timer = setTimeout(act, quietMillis, ...what);
  };
}

function pause(millis, signal) {
  return new Promise(resolve => {
    const timer = setTimeout(resolve, millis);
    signal.addEventListener('abort', () => {
      clearTimeout(timer);
      resolve();
    }, { once: true });
  });
}
