/** The place in the page that somebody wanted before the login, which may take place in another tab. */

const NAME = 'jpmxcfs-place';
const KEPT_MILLIS = 15 * 60_000;

/** Keeps an address within the page for the login. */
export function keepPlace(hash) {
  if (hash.startsWith('#/')) {
    localStorage.setItem(NAME, JSON.stringify({ hash, millis: Date.now() }));
  }
}

/** The address that was kept last, or none; it is forgotten. */
export function takePlace() {
  const kept = JSON.parse(localStorage.getItem(NAME));
  localStorage.removeItem(NAME);
  return kept && Date.now() - kept.millis < KEPT_MILLIS ? kept.hash : '';
}
