/** Requests to the node that serves this page; openapi.json describes them. */
import { keepPlace } from './login-place.js';
import { queryOf } from './route.js';

const ROOT = '/api/v1/';
const NO_ANSWER = 0;
const UNAUTHORIZED = 401;
const SERVER_ERROR = 500;

/** Why there is no answer, in a line for people. */
export class Problem extends Error {
  constructor(status, detail) {
    super(detail);
    this.status = status;
  }

  /** Whether the node, or a proxy before it, has not answered at all. */
  get isSilence() {
    return this.status === NO_ANSWER;
  }

  /** Whether the same request may succeed later. */
  get isTemporary() {
    return this.isSilence || this.status >= SERVER_ERROR;
  }
}

/** Fetches JSON; parameters without a value are left out. */
export function ask(name, parameters = {}, signal = undefined) {
  return send(`${name}?${queryOf(parameters)}`, { signal }, response => response.json());
}

/** Fetches the `text` of a file, and whether a secret in it `isMasked`. */
export function askText(name, parameters, signal) {
  const read = async response => ({
    text: new TextDecoder('utf-8', { ignoreBOM: true }).decode(await response.arrayBuffer()),
    isMasked: response.headers.has('Jpmxcfs-Masked'),
  });
  return send(`${name}?${queryOf(parameters)}`, { signal }, read);
}

/** Sends a request that changes something, or previews a change. */
export async function order(name, body, signal = undefined) {
  const headers = { 'Content-Type': 'application/json', ...await csrfHeader(signal) };
  return send(name, { method: 'POST', headers, body: JSON.stringify(body), signal }, response => response.json());
}

/** Ends the session. */
export async function logout() {
  await send('session', { method: 'DELETE', headers: await csrfHeader() }, () => undefined);
}

/** A login in another tab replaces the session, so its token is not kept. */
async function csrfHeader(signal) {
  return { 'X-CSRF-Token': (await ask('session', {}, signal)).csrfToken };
}

/** Every failure is a `Problem`, also an answer that breaks off. Without a session, the login page opens. */
async function send(address, options, read) {
  let response;
  try {
    response = await fetch(ROOT + address, options);
    if (response.ok) {
      return await read(response);
    }
  } catch {
    throw new Problem(NO_ANSWER, 'The node does not answer: is its daemon running?');
  }
  if (response.status === UNAUTHORIZED) {
    keepPlace(location.hash);
    location.assign('/login');
  }
  throw new Problem(response.status, await reasonOf(response));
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
