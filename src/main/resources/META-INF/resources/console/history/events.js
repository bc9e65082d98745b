// The list of restarts, ring changes and findings beside the charts.

import { duration, time } from '../format.js';
import { html, nothing } from '../lib.js';

/** A finding that was present this recently has not ended. */
const ONGOING_SECONDS = 5;

/**
 * @param pointed the index of the time under the pointer, to show only its events
 * @param point is told the event under the pointer
 */
export function eventList({ events, now, step, times }, pointed, point) {
  const at = times[pointed];
  const shown = events
    .filter(({ fromSeconds, untilSeconds }) => !at || (fromSeconds <= at && at - step < untilSeconds))
    .sort((one, other) => other.untilSeconds - one.untilSeconds);
  const item = (event) => {
    const { kind, level, title, fromSeconds: from, untilSeconds: until } = event;
    const length = now - until <= ONGOING_SECONDS ? 'ongoing' : `for ${duration(until - from + 1)}`;
    return html`<li
      class="${level === 'info' ? `of-${kind}` : level}"
      @mouseenter=${() => point(event)}
      @mouseleave=${() => point(undefined)}
    >
      ${title}<small>${time(from * 1000)}${level === 'info' ? nothing : ` · ${length}`}</small>
    </li>`;
  };
  return html`<section class="panel" id="events" tabindex="0">
    <h3>Events${at ? ` at ${time(at * 1000)}` : ''}</h3>
    <ol>
      ${shown.map(item)}
    </ol>
    ${shown.length ? nothing : html`<p class="quiet">No restarts, ring changes or warnings.</p>`}
  </section>`;
}
