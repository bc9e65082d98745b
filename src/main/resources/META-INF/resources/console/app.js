// Shows one view at a time. The part of the address behind # names the view and what it shows, so that it can be
// reloaded, shared, and found again with the browser's back button.

import { answers, isSignedIn, NodeGone, Refusal, signIn, signOut } from './api.js';
import { html, nothing, render } from './lib.js';
import { note } from './notes.js';
import { follow, lost } from './other-nodes.js';

const VIEWS = [
  { name: 'cluster', title: 'Cluster' },
  { name: 'live', title: 'Live' },
  { name: 'key', title: 'Key' },
  { name: 'buckets', title: 'Buckets' },
  { name: 'change', title: 'Change' },
  { name: 'access', title: 'Access' },
];

const RETRY_MILLIS = 2000;

const main = document.getElementById('main');
let closing = new AbortController();
let current;
let here;
/** Whether the form for a key is open. */
let isAsking = false;
/** Whether the node was gone when a view was to be loaded. */
let isReloadNeeded = false;

/**
 * An open view. It ends when another one opens.
 *
 * @typedef {object} Page
 * @property {URLSearchParams} query what the address says
 * @property {AbortSignal} signal is aborted when the view ends
 * @property {(template: unknown) => void} show draws the view
 * @property {(changes: object) => string} link an address of this view that differs in these parts
 * @property {(changes: object) => void} go opens that address
 * @property {() => void} reload opens anew what is open now
 * @property {(millis: number) => Promise<void>} pause waits for a time, and until people can see the view
 * @property {(task: (event: Event) => unknown) => (event: Event) => Promise<void>} run makes a handler that shows what
 *   the task returns, or why it failed
 * @property {(millis: number, task: () => unknown) => Promise<void>} every runs a task now and again until the view
 *   ends, while people can see it
 */
function pageOf(query, signal) {
  const page = {
    query,
    signal,
    show: (template) => signal.aborted || render(template, main),
    link: (changes) => {
      const next = new URLSearchParams(query);
      for (const [name, value] of Object.entries(changes)) {
        if (value === undefined || value === '') next.delete(name);
        else next.set(name, value);
      }
      return `#/${current.name}${next.size ? `?${next}` : ''}`;
    },
    go: (changes) => {
      location.hash = page.link(changes);
    },
    reload: open,
    pause: (millis) => wait(millis, signal),
    run: (task) => async (event) => {
      event.preventDefault();
      const button = event.submitter ?? event.currentTarget;
      button.disabled = true;
      note('action');
      try {
        const done = await task(event);
        if (done) note('action', done, 'good');
      } catch (error) {
        failed(error, 'action');
      } finally {
        button.disabled = false;
      }
    },
    every: async (millis, task) => {
      while (!signal.aborted) {
        try {
          await task();
          note('view');
        } catch (error) {
          if (!signal.aborted) failed(error, 'view');
          // The node writes each refusal to its audit log.
          if (error.status === 403) return;
        }
        await page.pause(millis);
      }
    },
  };
  return page;
}

/** Waits for a time, and then until somebody can see the page. */
async function wait(millis, signal) {
  const ended = new Promise((done) => signal.addEventListener('abort', done, { once: true }));
  await Promise.race([ended, new Promise((done) => setTimeout(done, millis))]);
  while (document.hidden && !signal.aborted) {
    await Promise.race([
      ended,
      new Promise((done) => document.addEventListener('visibilitychange', done, { once: true })),
    ]);
  }
}

function failed(error, source) {
  if (error.name === 'AbortError') return;
  if (error instanceof NodeGone) {
    lost(resume);
  } else if (error instanceof Refusal && error.status === 401) {
    askForKey(isSignedIn() ? 'The cluster does not know this key, or it has ended.' : undefined);
  } else {
    if (!(error instanceof Refusal)) console.error(error);
    note(source, html`${error.message}${error.hint ? html`<br /><span class="quiet">${error.hint}</span>` : nothing}`);
  }
}

const resume = () => (isReloadNeeded ? location.reload() : open());

function askForKey(problem) {
  closing.abort();
  isAsking = true;
  note('view');
  const enter = (event) => {
    event.preventDefault();
    signIn(event.target.elements.secret.value.trim());
    start();
  };
  render(
    html`<form class="panel sign-in" id="sign-in" @submit=${enter}>
      <h1>Sign in</h1>
      <p class="quiet">
        This cluster asks for an access key. The key stays in this tab, and the console shows what it may see.
      </p>
      ${problem ? html`<p class="bad" role="alert" id="sign-in-problem">${problem}</p>` : nothing}
      <label
        >Access key, or token of your identity provider
        <input id="secret" name="secret" type="password" autocomplete="off" spellcheck="false" required
      /></label>
      <button>Sign in</button>
    </form>`,
    main,
  );
  main.querySelector('input').focus();
}

async function open() {
  closing.abort();
  closing = new AbortController();
  const { signal } = closing;
  const [name, query] = location.hash.replace(/^#\/?/, '').split('?');
  const next = VIEWS.find((view) => view.name === name) ?? VIEWS[0];
  // The same view takes over what is there, so that nothing flickers.
  if (next !== current || isAsking) render(html`<p class="quiet" role="status">Reading …</p>`, main);
  isAsking = false;
  current = next;
  document.title = `${current.title} · Gramme`;
  drawHead();
  note('view');
  try {
    const { show } = await load(current);
    if (!signal.aborted) await show(pageOf(new URLSearchParams(query), signal));
  } catch (error) {
    if (signal.aborted) return;
    failed(error, 'view');
    // The node is starting, or too few others can be reached.
    if (error.status === 503) setTimeout(() => signal.aborted || open(), RETRY_MILLIS);
  }
}

async function load(view) {
  try {
    return await import(`./views/${view.name}.js`);
  } catch (error) {
    if (await answers(RETRY_MILLIS)) throw error;
    // A browser remembers that a module has failed, until the page is loaded anew.
    isReloadNeeded = true;
    throw new NodeGone('The node does not answer.');
  }
}

function drawHead() {
  render(
    html`<a class="name" href="#/cluster"><img src="icon.svg" alt="" width="22" height="22" />Gramme</a>
      <nav aria-label="Views">
        ${VIEWS.map(
          (view) =>
            html` <a id="view-${view.name}" href="#/${view.name}" aria-current=${view === current ? 'page' : nothing}
              >${view.title}</a
            >`,
        )}
      </nav>
      <span class="here quiet" id="here"
        >${here ? html`${here.cluster} <span aria-hidden="true">·</span> ${here.node}` : nothing}</span
      >
      ${
        isSignedIn()
          ? html`<button
              class="plain"
              id="sign-out"
              @click=${() => {
                signOut();
                location.reload();
              }}
            >
              Sign out
            </button>`
          : nothing
      }`,
    document.getElementById('head'),
  );
}

function start() {
  open();
  follow((told) => {
    here = told;
    drawHead();
  }, resume);
}

window.addEventListener('hashchange', () => {
  note('action');
  open();
});
start();
