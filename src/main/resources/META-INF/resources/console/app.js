// Shows one view at a time. The part of the address behind # names the view and what it shows, so that it can be
// reloaded, shared, and found again with the browser's back button.

import { answers, isSignedIn, NodeGone, Refusal, signIn, signOut } from './api.js';
import { isEdited, resetEdits } from './edits.js';
import { printable } from './format.js';
import { forget, identify, identity, may } from './identity.js';
import { html, nothing, render } from './lib.js';
import { note } from './notes.js';
import { follow, lost } from './other-nodes.js';

const VIEWS = [
  { name: 'cluster', title: 'Cluster', needs: 'metrics' },
  { name: 'data', title: 'Data', aliases: ['buckets', 'key'] },
  { name: 'live', title: 'Live', needs: 'metrics' },
  { name: 'top', title: 'Top', needs: 'metrics' },
  { name: 'change', title: 'Ring changes', needs: 'metrics' },
  { name: 'settings', title: 'Settings', needs: 'metrics' },
  { name: 'access', title: 'Access', needs: 'admin' },
];

const RETRY_MILLIS = 2000;
const OUTCOME_UNKNOWN =
  'The node did not answer, so the outcome is unknown. Your input is kept. Check the data before you repeat a change.';

const main = document.getElementById('main');
let closing = new AbortController();
let current;
/** Whether the form for a key is open. */
let isAsking = false;
/** Whether the node was gone when a view was to be loaded. */
let isReloadNeeded = false;
/** Whether the view has failed, and must be opened again. Otherwise it recovers by itself, and keeps its forms. */
let hasViewFailed = false;

/**
 * An open view. It ends when another one opens.
 *
 * @typedef {object} Page
 * @property {URLSearchParams} query what the address says
 * @property {AbortSignal} signal is aborted when the view ends
 * @property {(template: unknown) => void} show draws the view
 * @property {(changes: object) => string} link an address of this view that differs in these parts
 * @property {(changes: object) => void} go opens that address
 * @property {(query: object) => void} visit opens an address of this view that has only these parts
 * @property {() => void} reload reloads the current view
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
    show: (template) => {
      if (!signal.aborted) (main.ariaBusy ? replace : update)(template);
    },
    link: (changes, base = query) => {
      const next = new URLSearchParams(base);
      for (const [name, value] of Object.entries(changes)) {
        if (value === undefined || value === '') next.delete(name);
        else next.set(name, value);
      }
      return `#/${current.name}${next.size ? `?${next}` : ''}`;
    },
    go: (changes) => navigate(page.link(changes)),
    visit: (parts) => navigate(page.link(parts, '')),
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
          await (isAsking ? page.pause(RETRY_MILLIS) : task());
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

const update = (template) => render(template, main);

/** Replaces the previous page with new elements, so that nothing that was typed there shows up in this one. */
function replace(template) {
  const focused = main.contains(document.activeElement) && document.activeElement.id;
  update(nothing);
  update(template);
  resetEdits();
  main.ariaBusy = null;
  if (focused) document.getElementById(focused)?.focus({ preventScroll: true });
}

/** Unlike a link, this opens the page at once, so that a message about the action can follow. */
function navigate(address) {
  if (address !== location.hash) history.pushState(null, '', address);
  note('action');
  open();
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
  // The previous page must not pass for the one that failed to load.
  if (main.ariaBusy && source === 'view' && !(error instanceof NodeGone)) replace(nothing);
  if (error instanceof NodeGone) {
    if (source === 'action') note('action', OUTCOME_UNKNOWN);
    lost(resume);
  } else if (error instanceof Refusal && (error.status === 401 || !identity) && /: the token /.test(error.message)) {
    askForKey(`${error.message}. ${error.hint}`);
  } else if (error instanceof Refusal && error.status === 401) {
    askForKey(isSignedIn() ? 'This key is invalid, or has expired or been revoked.' : undefined);
  } else {
    // A RangeError is about the user's input.
    if (!(error instanceof Refusal || error instanceof RangeError)) console.error(error);
    note(source, html`${error.message}${error.hint ? html`<br /><span class="quiet">${error.hint}</span>` : nothing}`);
  }
}

function resume() {
  if (isReloadNeeded) location.reload();
  else if (hasViewFailed) open();
}

/** The form replaces the view, unless that has unsaved input, as when a token expires during an edit. */
function askForKey(problem) {
  const keepsView = isEdited() && !main.ariaBusy && !closing.signal.aborted;
  isAsking = true;
  note('view');
  const enter = (event) => {
    event.preventDefault();
    signIn(event.target.elements.secret.value.trim());
    note('key');
    if (keepsView) isAsking = false;
    else open();
  };
  const form = html`<form class=${keepsView ? '' : 'panel sign-in'} id="sign-in" @submit=${enter}>
    ${
      keepsView
        ? nothing
        : html`<h1>Sign in</h1>
            <p class="quiet">
              This cluster requires an access key. The key stays in this tab, and the console has its permissions.
            </p>`
    }
    ${problem ? html`<p class="bad" role="alert" id="sign-in-problem">${problem}</p>` : nothing}
    <label
      >Access key, or a token from your identity provider
      <input id="secret" name="secret" type="password" autocomplete="off" spellcheck="false" required
    /></label>
    <button>Sign in</button>
  </form>`;
  if (keepsView) {
    note('key', form, 'info');
  } else {
    closing.abort();
    forget();
    drawHead();
    replace(form);
  }
  document.getElementById('secret').focus();
}

async function open() {
  closing.abort();
  closing = new AbortController();
  const { signal } = closing;
  main.ariaBusy = 'true';
  hasViewFailed = false;
  note('key');
  try {
    if (!identity) {
      drawHead();
      await identify();
      follow(resume);
    }
    if (!signal.aborted) await showView(signal);
  } catch (error) {
    if (signal.aborted) return;
    hasViewFailed = true;
    failed(error, 'view');
    // The node is starting, too few others can be reached, or a proxy can't reach the node.
    if ([502, 503, 504].includes(error.status)) setTimeout(() => signal.aborted || open(), RETRY_MILLIS);
  }
}

const isAllowed = ({ needs }) => !needs || may(needs);

async function showView(signal) {
  const [name, query] = location.hash.replace(/^#\/?/, '').split('?');
  const wanted = VIEWS.find((view) => view.name === name || view.aliases?.includes(name));
  const next = wanted && isAllowed(wanted) ? wanted : VIEWS.find(isAllowed);
  // Within a view, the previous page stays until the next one is ready, so that nothing flickers.
  if (next !== current || isAsking) update(html`<p class="quiet" role="status">Loading …</p>`);
  isAsking = false;
  current = next;
  document.title = `${current.title} · Gramme`;
  drawHead();
  note('view');
  if (wanted && wanted !== next)
    note('action', `The view ${wanted.title} needs the permission ${wanted.needs}.`, 'info');
  const { show } = await load(current);
  if (!signal.aborted) await show(pageOf(new URLSearchParams(query), signal));
}

async function load(view) {
  try {
    return await import(`./views/${view.name}.js`);
  } catch (error) {
    if (await answers(RETRY_MILLIS)) throw error;
    // A browser remembers that a module has failed, until the page is reloaded.
    isReloadNeeded = true;
    throw new NodeGone('The node is not responding.');
  }
}

function drawHead() {
  render(
    html`<a class="name" href="#/"><img src="icon.svg" alt="" width="22" height="22" />Gramme</a>
      <nav aria-label="Views">
        ${VIEWS.filter((view) => identity && isAllowed(view)).map(
          (view) =>
            html` <a id="view-${view.name}" href="#/${view.name}" aria-current=${view === current ? 'page' : nothing}
              >${view.title}</a
            >`,
        )}
      </nav>
      <span class="here quiet" id="here"
        >${identity?.node ? html`${identity.cluster} <span aria-hidden="true">·</span> ${identity.node}` : nothing}</span
      >
      ${identity?.name ? html`<span id="user"><span class="quiet less">Signed in as </span>${printable(identity.name)}</span>` : nothing}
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

// A browser ignores a link to the current address, but people click on it to see the latest data.
document.addEventListener('click', (event) => {
  const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey);
  if (isPlain && event.target.closest('a')?.href === location.href) open();
});
window.addEventListener('hashchange', () => {
  note('action');
  window.scrollTo({ top: 0 });
  open();
});
open();
