/**
 * URLs within the page: `#/VIEW/PATH?NAME=VALUE`. All that decides what is shown is in them, so that they can be
 * kept, sent to somebody and gone back to.
 */

/** What the browser's URL says now: the view, the path in the tree and the other values by name. */
export function current() {
  const [place, ...query] = location.hash.replace(/^#\/?/, '').split('?');
  const [view, ...names] = place.split('/');
  return {
    ...Object.fromEntries([...new URLSearchParams(query.join('?'))].filter(([, value]) => value)),
    view: view || 'overview',
    path: names.filter(Boolean).map(decoded).join('/'),
  };
}

/** A pasted URL may have a percent sign that escapes nothing. */
function decoded(name) {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

/** The URL of a view. */
export function address(view, path = '', values = {}) {
  const names = path.split('/').filter(Boolean).map(encodeURIComponent);
  const query = queryOf(values);
  return `#/${[view, ...names].join('/')}${query && '?'}${query}`;
}

/** The present URL with other values. */
export function amended(values) {
  const { view, path, ...all } = { ...current(), ...values };
  return address(view, path, all);
}

/** A query string, without the values that are not given. */
export function queryOf(values) {
  return new URLSearchParams(Object.entries(values).filter(([, value]) => (value ?? '') !== '')).toString();
}

/** Changes values of the present URL, and leaves no step in the browser's history. */
export function amend(values) {
  history.replaceState(null, '', amended(values));
  dispatchEvent(new HashChangeEvent('hashchange'));
}
