/**
 * Addresses within the page: `#/VIEW/PATH?NAME=VALUE`. All that decides what is shown is in them, so that they can be
 * kept, sent to somebody and gone back to.
 */

/** What the browser's address says now: the view, the path in the tree and the other values by name. */
export function current() {
  const [place, query = ''] = location.hash.replace(/^#\/?/, '').split('?');
  const [view, ...names] = place.split('/');
  return {
    view: view || 'overview',
    path: names.filter(Boolean).map(decodeURIComponent).join('/'),
    ...Object.fromEntries(new URLSearchParams(query)),
  };
}

/** The address of a view. Values that are not given are left out. */
export function address(view, path = '', values = {}) {
  const given = Object.entries(values).filter(([, value]) => value ?? false);
  const names = path.split('/').filter(Boolean).map(encodeURIComponent);
  const query = given.length ? `?${new URLSearchParams(given)}` : '';
  return `#/${[view, ...names].join('/')}${query}`;
}

/** Goes to an address; `replace` leaves no step in the browser's history. */
export function go(to, { replace = false } = {}) {
  if (replace) {
    history.replaceState(null, '', to);
    dispatchEvent(new HashChangeEvent('hashchange'));
  } else {
    location.hash = to;
  }
}
