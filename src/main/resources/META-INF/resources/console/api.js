// Requests to the node that serves this page. The access key or token stays in this tab.

export const ROOT = new URL('../', import.meta.url);
const SECRET = 'gramme-key';
/** A link in an answer begins with a slash, and perhaps with the path of a proxy. */
const BEFORE_API = /^\/.*?(?=v1\/(kv|deletes)\/)/;
/** While a request waits, the page asks this often whether the node is still there. */
const DOUBT_MILLIS = 3000;
const SILENCE_MILLIS = 7000;
const FROM_PROXY = 'This answer may come from a proxy. If you were changing something, its outcome is unknown.';

/** An error response of the REST API or of DynamoDB's. Its message is for people. */
export class Refusal extends Error {
  constructor(status, problem) {
    super(
      [problem.title, problem.detail, problem.message].filter(Boolean).join(': ') || `The node returned ${status}.`,
    );
    this.type = problem.type ?? problem.__type?.split('#').at(-1);
    this.status = this.type === 'AccessDeniedException' ? 403 : status;
    this.hint = problem.hint ?? (!this.type && status >= 500 ? FROM_PROXY : '');
  }
}

/** The node did not answer at all. */
export class NodeGone extends Error {}

export const isSignedIn = () => sessionStorage.getItem(SECRET) !== null;
export const signIn = (secret) => sessionStorage.setItem(SECRET, secret);
export const signOut = () => sessionStorage.removeItem(SECRET);

const hasJson = (answer) => (answer.headers.get('Content-Type') ?? '').includes('json');

/** Whether the node answers at all within this time. A proxy's error page does not count. */
export const answers = (millis) =>
  fetch(new URL('q/health/live', ROOT), {
    cache: 'no-store',
    credentials: 'omit',
    signal: AbortSignal.timeout(millis),
  }).then(
    (answer) => answer.status < 500 || hasJson(answer),
    () => false,
  );

/**
 * Returns a signal that aborts when the node has fallen silent. A machine that is switched off or cut off closes no
 * connection, so a request would wait for minutes. A deadline would not do, because an upload may take long.
 *
 * @param isWaiting tells whether the request still waits
 */
function silence(isWaiting) {
  const silent = new AbortController();
  const look = async () => {
    if (!isWaiting()) return;
    if (await answers(SILENCE_MILLIS)) setTimeout(look, DOUBT_MILLIS);
    else silent.abort();
  };
  setTimeout(look, DOUBT_MILLIS);
  return silent.signal;
}

/**
 * Sends a request, and returns the JSON of the answer; undefined if it has none.
 *
 * @param path below the node's root, such as `v1/keys`, or a link in an answer
 * @param options.json the body
 * @param options.asText whether to return the answer unparsed, with all its digits
 */
export async function request(path, { method = 'GET', json, signal, headers: more, asText } = {}) {
  const secret = sessionStorage.getItem(SECRET);
  const headers = {
    // With this header the node does not make the browser ask for a password by itself.
    'X-Requested-With': 'gramme-console',
    ...(secret === null ? {} : { Authorization: `Bearer ${secret}` }),
    ...(json === undefined ? {} : { 'Content-Type': 'application/json' }),
    ...more,
  };
  let answer;
  let text;
  let isWaiting = true;
  const silent = silence(() => isWaiting);
  try {
    answer = await fetch(new URL(path.replace(BEFORE_API, ''), ROOT), {
      method,
      headers,
      signal: signal ? AbortSignal.any([signal, silent]) : silent,
      body: json === undefined ? undefined : JSON.stringify(json),
      cache: 'no-store',
      credentials: 'omit',
    });
    text = await answer.text();
  } catch (error) {
    if (signal?.aborted) throw error;
    throw new NodeGone('The node is not responding.');
  } finally {
    isWaiting = false;
  }
  if (answer.ok && asText) return text;
  const data = hasJson(answer) && text ? JSON.parse(text) : undefined;
  if (!answer.ok) throw new Refusal(answer.status, data ?? {});
  return data;
}

export const get = (path, options) => request(path, options);
export const post = (path, json = {}) => request(path, { method: 'POST', json });

/**
 * Carries out one operation on a key. The key is in the body, because browsers change some paths, such as `..`.
 *
 * @param operation as in `POST /v1/batch`
 * @returns its answer, whose `status` is 200, 204, 300 or 404
 */
export async function operate(operation) {
  const [answer] = await request('v1/batch', { method: 'POST', json: [operation] });
  if (answer.status >= 400 && answer.status !== 404) throw new Refusal(answer.status, answer.problem ?? {});
  return answer;
}
