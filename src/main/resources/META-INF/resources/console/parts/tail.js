// A live tail: the latest events of a stream of changes, newest first.

import { printable, time } from '../format.js';
import { html, nothing } from '../lib.js';
import { badge, empty } from './frame.js';

const SHOWN = 100;
const POLL_MILLIS = 500;
/** The most events that a source reads from a shard at once. */
export const LIMIT = 200;

/** The stream was switched off, or replaced by another. */
export class StreamEnded extends Error {}

/**
 * Follows all shards from their current ends. If the tail falls behind, it skips to the end.
 *
 * @param source.shards the names of the shards
 * @param source.end returns the position at the end of a shard
 * @param source.read returns the `events` after a position, and the `next` position. An event has a `time`, a `kind`,
 *   the `name` and `link` of its key, and perhaps previews of its `value` and its `old` value
 */
export function showTail(page, source) {
  const positions = new Map();
  let events = [];
  let frozen;
  let hasSkipped = false;
  const toggle = () => {
    frozen = frozen ? undefined : events;
    draw();
  };
  const draw = () => {
    const state = frozen ? 'Paused' : positions.size < source.shards.length ? 'Connecting' : 'Live';
    page.show(view(frozen ?? events, state, hasSkipped, toggle));
  };
  const follow = async (shard) => {
    if (!positions.has(shard)) {
      positions.set(shard, await source.end(shard));
      return;
    }
    const read = await source.read(positions.get(shard)).catch((error) => {
      if (error.status === 410) positions.delete(shard);
      throw error;
    });
    const isBehind = read.events.length >= LIMIT;
    hasSkipped ||= isBehind;
    positions.set(shard, isBehind ? await source.end(shard) : read.next);
    events = [...read.events.reverse(), ...events].slice(0, SHOWN);
  };
  draw();
  page.every(POLL_MILLIS, async () => {
    const results = await Promise.allSettled(source.shards.map(follow));
    draw();
    const failed = results.find(({ status }) => status === 'rejected');
    if (failed?.reason instanceof StreamEnded) page.reload();
    else if (failed) throw failed.reason;
  });
}

const view = (events, state, hasSkipped, toggle) =>
  html`<section class="panel" id="tail">
    <div class="row spread centred">
      <span class="state ${state === 'Live' ? 'good' : 'quiet'}" id="tail-state" role="status">${state}</span>
      <button class="second" id="pause" @click=${toggle}>${state === 'Paused' ? 'Resume' : 'Pause'}</button>
    </div>
    ${hasSkipped ? html`<p class="warn">Some changes were skipped to keep up with the stream.</p>` : nothing}
    <table class="listing events">
      <tbody>
        ${events.map(row)}
      </tbody>
    </table>
    ${events.length ? nothing : empty('Waiting for changes. New writes and deletes appear here as they happen.')}
  </section>`;

const row = (event) =>
  html`<tr>
    <td class="when quiet">${time(event.time)} ${badge(event.kind, event.kind === 'write' ? '' : 'alert')}</td>
    <td class="key"><a class="exact" href=${event.link}>${printable(event.name)}</a></td>
    <td class="preview">${event.value}${event.old ? html`<small>was ${event.old}</small>` : nothing}</td>
  </tr>`;

/** Offers to enable the stream of a bucket or table that has none, unless `enable` is undefined. */
export const noStream = (page, text, enable) =>
  page.show(
    html`<section class="panel empty" id="no-stream">
      <h2>The change stream is off</h2>
      <p>${text}</p>
      ${
        enable &&
        html`<button id="enable-stream" @click=${page.run(() => enable().then(page.reload))}>Enable the stream</button>`
      }
    </section>`,
  );
