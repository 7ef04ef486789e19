/** Trades the code of the link that `jpmxcfs web` prints for a session. Without one, no other script is served. */
import { keepPlace, takePlace } from './login-place.js';

const reason = document.getElementById('reason');

async function login() {
  const code = location.hash.slice(1);
  if (!code || code.startsWith('/')) {
    keepPlace(location.hash); // a link to a place in the page
    return;
  }
  // The code is good once: it has no place in the browser's history.
  history.replaceState(null, '', location.pathname);
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch('/api/v1/session', { method: 'POST', headers, body: JSON.stringify({ code }) });
  if (response.ok) {
    location.replace(`/${takePlace()}`);
  } else {
    reason.textContent = (await response.json()).detail;
  }
}

// A new link that is opened in the same tab changes nothing but the hash.
addEventListener('hashchange', login);
// A login in another tab, which has taken the place, is good here, too.
addEventListener('storage', event => event.newValue === null && location.reload());
login();
