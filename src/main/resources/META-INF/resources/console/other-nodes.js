// Waits for the node if it goes down, and fails over to another one.

import { answers, get, NodeGone, ROOT } from './api.js';
import { isEdited } from './edits.js';
import { may } from './identity.js';
import { html, nothing } from './lib.js';
import { note } from './notes.js';

const RETRY_MILLIS = 2000;
const ASK_EVERY_MILLIS = 15_000;
const STAYS_SECONDS = 10;
const MAX_LINKS = 5;

let seenBy = 'This node';
/** The other members that were up when the node was last asked. */
let others = [];
/** Whether this browser reaches nodes at the addresses that they name: else a proxy is between them. */
let isDirect = false;
let isLost = false;
let timer;

/**
 * Learns now and again where the other members are.
 *
 * @param whenBack see `lost`
 */
export async function follow(whenBack) {
  clearTimeout(timer);
  if (!may('metrics')) return;
  timer = setTimeout(follow, ASK_EVERY_MILLIS, whenBack);
  if (document.hidden || isLost) return;
  try {
    const { members, seenBy: self } = await get('v1/cluster/members');
    seenBy = self;
    isDirect = members.some((member) => member.id === self && member.http === location.host) && ROOT.pathname === '/';
    others = members.filter((member) => member.id !== self && member.liveness === 'up' && member.http);
  } catch (error) {
    // Of other failures the view says more.
    if (error instanceof NodeGone) lost(whenBack);
    // The node writes each refusal to its audit log.
    if (error.status === 401 || error.status === 403) clearTimeout(timer);
  }
}

/** The same view at another node. */
export const addressAt = (member) => `${location.protocol}//${member.http}/console/${location.hash}`;

/** Says that the node is gone, until it is back or the page goes on elsewhere. */
export async function lost(whenBack) {
  if (isLost) return;
  isLost = true;
  // What the page shows is out of date.
  document.body.classList.add('stale');
  const leaves = Date.now() + STAYS_SECONDS * 1000;
  let stays = !isDirect || !others.length;
  const stay = () => {
    stays = true;
    tell();
  };
  const tell = () => note('node', message(stays ? undefined : Math.ceil((leaves - Date.now()) / 1000), stay));
  // Nobody waits for a page that nobody sees.
  while (document.hidden || !(await answers(RETRY_MILLIS))) {
    // Unsaved input would not reach the other node's page.
    stays ||= isEdited();
    if (!document.hidden && !stays && Date.now() >= leaves) {
      location.assign(addressAt(others[0]));
      return;
    }
    tell();
    await new Promise((done) => setTimeout(done, RETRY_MILLIS));
  }
  isLost = false;
  document.body.classList.remove('stale');
  note('node');
  whenBack();
}

const message = (seconds, stay) =>
  html`<strong>${seenBy} is not responding.</strong> This page retries every two
    seconds${
      seconds === undefined
        ? '.'
        : html`, and switches to ${others[0].id} in ${Math.max(0, seconds)} s.
            <button class="plain" id="stay" @click=${stay}>Stay here</button>`
    }
    ${others.length ? html`<span id="other-nodes">Switch to ${others.slice(0, MAX_LINKS).map(link)}</span>` : nothing}`;

const link = (member) => html` <a href=${addressAt(member)}>${member.id}</a>`;
