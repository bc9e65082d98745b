// The figures at the top of the first page: traffic, errors, the last backup, and what expires next.

import { count, duration, list, number, time } from '../format.js';
import { html, nothing } from '../lib.js';

/** As for the doctor's warning about certificates. */
const SOON_SECONDS = 14 * 86_400;

/** Says how long something stays valid, with the style to show that in. */
export function expiry(ends) {
  const seconds = (Date.parse(ends) - Date.now()) / 1000;
  if (seconds <= 0) return { value: 'Expired', style: 'bad' };
  return { value: `${duration(seconds)} left`, style: seconds < SOON_SECONDS ? 'warn' : '' };
}

/** Each argument is undefined until the node has answered; `keys` also if the user may not see them. */
export const tiles = (timeline, upkeep, keys) =>
  html`<dl class="tiles">
    ${tile('requests', 'Requests', timeline && requests(timeline))}
    ${tile('errors', 'Errors', timeline && errors(timeline))}
    ${tile('backup', 'Last complete backup', upkeep && backup(upkeep))}
    ${tile('certificates', html`<a href="#/settings">Certificates</a>`, upkeep && certificates(upkeep))}
    ${keys ? tile('keys', html`<a href="#/access">Access keys</a>`, accessKeys(keys)) : nothing}
  </dl>`;

const tile = (id, title, { value = '–', style = '', detail = '…' } = {}) =>
  html`<div class="panel" id="tile-${id}">
    <dt>${title}</dt>
    <dd><strong class=${style}>${value}</strong><small>${detail}</small></dd>
  </div>`;

const sum = (values) => values.reduce((all, value) => all + value, 0);
const rate = ({ ids, valueOf }, measure) => sum(ids.map((id) => valueOf(id, measure)));
const day = (iso) => new Date(iso).toLocaleDateString('en-CA');

function traffic(timeline, measure) {
  const { ids, lineOf, step, now, from } = timeline;
  const total = Math.round(step * sum(ids.flatMap((id) => lineOf(id, measure))));
  return {
    value: `${number(rate(timeline, measure))}/s`,
    detail: `${number(total)} in the last ${duration(now - from)}`,
  };
}

const requests = (timeline) => traffic(timeline, 'requestsPerSecond');

const errors = (timeline) => ({
  ...traffic(timeline, 'errorsPerSecond'),
  style: rate(timeline, 'errorsPerSecond') ? 'bad' : '',
});

function backup({ lastBackup }) {
  if (!lastBackup) return { value: 'None', style: 'warn', detail: html`Make one with <code>gramme backup</code>` };
  const { ageSeconds: age, overdueAfterSeconds: due } = lastBackup;
  const value = `${duration(age)} ago`;
  return age > due
    ? { value, style: 'bad', detail: `The next one is ${duration(age - due)} overdue` }
    : { value, detail: `At ${time(Date.now() - age * 1000).slice(0, -3)}; next due within ${duration(due - age)}` };
}

function certificates({ certificates: [first], silentNodes }) {
  if (!first) return { value: 'None', style: 'quiet', detail: 'TLS is off' };
  const unknown = silentNodes.length ? `; unknown for ${list(silentNodes)}` : '';
  return { ...expiry(first.ends), detail: `${first.node}: valid until ${day(first.ends)}${unknown}` };
}

function accessKeys(keys) {
  if (!keys.length) return { value: 'None', style: 'quiet', detail: 'Anyone has full access' };
  const dated = keys.filter(({ ends }) => ends).sort((one, other) => Date.parse(one.ends) - Date.parse(other.ends));
  if (!dated.length) return { value: 'No expiry', detail: count(keys.length, 'key') };
  // A key that expired long ago must not hide the next one.
  const next = dated.find(({ ends }) => Date.parse(ends) > Date.now()) ?? dated.at(-1);
  const expired = dated.indexOf(next) ? `; ${count(dated.indexOf(next), 'other')} expired` : '';
  return { ...expiry(next.ends), detail: `${next.name}: valid until ${day(next.ends)}${expired}` };
}
