/** Questions and orders to the node that serves this page; openapi.json describes them. */

const ROOT = '/api/v1/';

/** Why there is no answer, in a line for people. */
export class Problem extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }
}

let csrfToken = '';

/** Who is logged in, and what they may do. */
export async function session() {
  const found = await ask('session');
  csrfToken = found.csrfToken;
  return found;
}

/** Asks for something; parameters without a value are left out. */
export async function ask(name, parameters = {}, signal = undefined) {
  return (await get(name, parameters, signal)).json();
}

/** The `text` of a file, and whether a secret in it `isMasked`. */
export async function fileText(parameters, signal) {
  const response = await get('file', parameters, signal);
  return { text: await response.text(), isMasked: response.headers.has('Jpmxcfs-Masked') };
}

/** Has something done. */
export async function order(name, body) {
  const headers = { 'Content-Type': 'application/json', 'X-CSRF-Token': csrfToken };
  const response = await send(name, { method: 'POST', headers, body: JSON.stringify(body) });
  return response.json();
}

/** Ends the session. */
export async function logout() {
  await send('session', { method: 'DELETE', headers: { 'X-CSRF-Token': csrfToken } });
}

function get(name, parameters, signal) {
  const given = Object.entries(parameters).filter(([, value]) => value ?? false);
  return send(`${name}?${new URLSearchParams(given)}`, { signal });
}

async function send(address, options) {
  let response;
  try {
    response = await fetch(ROOT + address, options);
  } catch (cause) {
    if (cause.name === 'AbortError') {
      throw cause;
    }
    throw new Problem(0, 'The node does not answer: is its daemon running?');
  }
  if (!response.ok) {
    throw new Problem(response.status, await reasonOf(response));
  }
  return response;
}

async function reasonOf(response) {
  const unknown = `The node answers with status ${response.status}.`;
  try {
    const isText = response.headers.get('Content-Type').startsWith('text/plain');
    return (isText ? (await response.text()).trim() : (await response.json()).detail) || unknown;
  } catch {
    return unknown;
  }
}
