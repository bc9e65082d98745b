// The list of restarts, ring changes and findings beside the charts, the newest first.

import { count, duration, list, time } from '../format.js';
import { html, nothing } from '../lib.js';

/** A finding that was present this recently has not ended. */
const ONGOING_SECONDS = 5;
const BRIEF_SECONDS = 120;
const NAMED_NODES = 4;

/**
 * @param pointed the index of the time under the pointer, to show only its events
 * @param point is told the events under the pointer
 */
export function eventList({ events, now, step, times }, pointed, point) {
  const at = times[pointed];
  const shown = events
    .filter(({ fromSeconds, untilSeconds }) => !at || (fromSeconds <= at && at - step < untilSeconds))
    .sort((one, other) => other.fromSeconds - one.fromSeconds);
  const item = (group) => {
    const { kind, level, title } = group[0];
    return html`<li
      class="${level === 'info' ? `of-${kind}` : level}"
      @mouseenter=${() => point(group)}
      @mouseleave=${() => point([])}
    >
      ${title}<small>${when(group[0], now)}</small>${group.length > 1 ? earlier(group.slice(1), now) : nothing}
    </li>`;
  };
  return html`<section class="panel" id="events" tabindex="0">
    <h3>Events${at ? ` at ${time(at * 1000)}` : ''}</h3>
    <ol>
      ${grouped(shown, now).map(item)}
    </ol>
    ${shown.length ? nothing : html`<p class="quiet">No restarts, ring changes or warnings.</p>`}
  </section>`;
}

const isOngoing = ({ untilSeconds }, now) => now - untilSeconds <= ONGOING_SECONDS;

/** Joins the restarts of each node, and the brief warnings of each rule that have ended. */
function grouped(events, now) {
  const groups = new Map();
  for (const event of events) {
    const isBrief = event.untilSeconds - event.fromSeconds < BRIEF_SECONDS && !isOngoing(event, now);
    let key = event;
    if (event.level === 'warning' && isBrief) key = event.kind;
    if (event.kind === 'restart') key = `restart ${event.nodes}`;
    groups.set(key, [...(groups.get(key) ?? []), event]);
  }
  return [...groups.values()];
}

function when(event, now) {
  const start = time(event.fromSeconds * 1000);
  if (event.level === 'info') return start;
  return `${start} · ${isOngoing(event, now) ? 'ongoing' : `for ${duration(event.untilSeconds - event.fromSeconds + 1)}`}`;
}

function earlier(events, now) {
  const nodes = [...new Set(events.flatMap((event) => event.nodes))].sort();
  const where = nodes.length > NAMED_NODES ? count(nodes.length, 'node') : list(nodes);
  return html`<details>
    <summary>${events.length} more like this${where && ` on ${where}`}</summary>
    <small>${events.map((event) => `${when(event, now)}: ${event.title}`).join('\n')}</small>
  </details>`;
}
