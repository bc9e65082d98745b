// What is wrong now, the last hour, and the ring with its members.

import { get } from '../api.js';
import { adviceFor, verdictOf } from '../advice.js';
import { coloursOf, swatch } from '../colours.js';
import { bytes, count, milliseconds, number } from '../format.js';
import { LastHour } from '../history/last-hour.js';
import { may } from '../identity.js';
import { html, nothing } from '../lib.js';
import { ask, nodes } from '../loads.js';
import { addressAt } from '../other-nodes.js';
import { links } from '../parts/links.js';
import { tiles } from '../parts/tiles.js';
import { ring } from '../ring.js';

const REFRESH_MILLIS = 2000;
const UPKEEP_MILLIS = 15_000;
const CHARTS = ['requestsPerSecond', 'errorsPerSecond', 'p99Millis', 'diskUsedPercent', 'cpuWaitPercent', 'memoryBytes'];
/** With more members, each gets one line. */
const MANY = 12;

export function show(page) {
  let owners = [];
  let version;
  let status;
  let diagnosis;
  let pointed;
  let upkeep;
  let keys;
  const point = (id) => {
    pointed = id;
    draw();
  };
  const draw = () =>
    status &&
    page.show(view({ status, diagnosis, owners, hour, upkeep, keys }, pointed ?? page.query.get('node'), point));
  const hour = new LastHour(page, CHARTS, draw);
  page.every(UPKEEP_MILLIS, async () => {
    [upkeep, { keys }] = await Promise.all([get('v1/cluster/upkeep'), may('admin') ? get('v1/keys') : {}]);
    draw();
  });
  page.every(REFRESH_MILLIS, async () => {
    const [now, first] = await Promise.all([get('v1/cluster/status'), status ? undefined : get('v1/cluster/ring')]);
    if (now.ring.version !== version) ({ owners, version } = first ?? (await get('v1/cluster/ring')));
    status = now;
    draw();
    // A node that does not answer holds this up for two seconds.
    [diagnosis] = await Promise.all([get('v1/cluster/doctor'), ask()]);
    draw();
  });
}

function view({ status, diagnosis, owners, hour, upkeep, keys }, chosen, point) {
  const colours = coloursOf(status.members);
  const { partitions, version } = status.ring;
  const replicas = Math.min(status.ring.replicas, status.ring.members.length);
  return html`<h1 class="sr">Cluster</h1>
    ${health(status, diagnosis?.findings)} ${tiles(hour.timeline, upkeep, keys)} ${hour.element} ${sites(status)}
    <div class="cluster">
      <figure class="panel">
        ${ring(owners, colours, {
          only: colours.has(chosen) ? chosen : undefined,
          words: [`ring ${version}`, count(partitions, 'partition')],
          label: `The ring: ${count(partitions, 'partition')}, each with ${count(replicas, 'replica')}`,
        })}
        <figcaption class="quiet">
          Each key belongs to one partition. The partitions run clockwise from the top.
          ${
            replicas > 1
              ? `The ${replicas} circles show the owners of their replicas, with the first owner outermost.`
              : nothing
          }
          Hover over a node to highlight its partitions.
        </figcaption>
      </figure>
      <div>
        <section class="panel">
          <table id="members" class=${status.members.length > MANY ? 'dense' : ''}>
            <thead>
              <tr>
                <th>Node</th>
                <th>State</th>
                <th class="number less">Partitions</th>
                <th class="number">Data</th>
                <th class="number less">Disk free</th>
                <th class="number">Requests</th>
                <th class="number less">p99</th>
                <th class="less">Version</th>
              </tr>
            </thead>
            <tbody>
              ${status.members.map((member) => row(member, status, hour.timeline, colours, chosen, point))}
            </tbody>
          </table>
        </section>
        ${links(status.members, diagnosis?.links)}
      </div>
    </div>`;
}

function sites({ sites: all }) {
  if (!all) return nothing;
  return html`<section class="panel sites">
    <table id="sites">
      <thead>
        <tr>
          <th>Site</th>
          <th>Members</th>
          <th class="number less">Replicas per key</th>
          <th class="number">Round trip</th>
          <th class="number">Lag</th>
        </tr>
      </thead>
      <tbody>
        ${all.map(site)}
      </tbody>
    </table>
  </section>`;
}

function site({ zone, members, up, owners, roundTripMillis, hints, lagMillis }) {
  return html`<tr>
    <td><strong>${zone}</strong></td>
    <td><span class="state ${up === members ? 'good' : up ? 'warn' : 'bad'}">${up} of ${members} up</span></td>
    <td class="number less">${owners}</td>
    <td class="number">${roundTripMillis ? milliseconds(roundTripMillis) : '–'}</td>
    <td class="number">
      ${hints ? html`${number(Math.round(lagMillis / 1000))} s<small>${count(hints, 'hint')}</small>` : 'none'}
    </td>
  </tr>`;
}

function health(status, findings) {
  const { style, words } = verdictOf(findings);
  const up = status.members.filter((member) => member.inRing && member.liveness === 'up').length;
  const all = status.members.filter((member) => member.inRing).length;
  return html`<section class="health ${style}" id="health" aria-label="Health">
    <p class="summary">
      <strong>${words}</strong>
      ${up === all ? `${all === 1 ? 'The only member is' : `All ${all} members are`} up.` : `${up} of ${all} members are up.`}
      ${status.standing}.
    </p>
    ${adviceFor(findings)}
  </section>`;
}

function row(member, { seenBy, ring }, timeline, colours, chosen, point) {
  const { id } = member;
  const load = nodes.get(id);
  const { report, now = {} } = load ?? {};
  const [rate, p99] = ['requestsPerSecond', 'p99Millis'].map(
    (measure) => timeline?.valueOf(id, measure) ?? now[measure],
  );
  const weight = member.weight === 100 ? '' : `weight ${member.weight}`;
  const about = [id === seenBy ? 'this node' : '', member.zone, weight, member.http];
  return html`<tr
    id="member-${id}"
    class=${id === chosen ? 'chosen' : ''}
    @mouseenter=${() => point(id)}
    @mouseleave=${() => point(undefined)}
    @focusin=${() => point(id)}
    @focusout=${() => point(undefined)}
  >
    <td>
      ${swatch(colours.get(id))}<a
        href=${id === seenBy || !member.http ? `#/cluster?node=${encodeURIComponent(id)}` : addressAt(member)}
        ><strong>${id}</strong></a
      >
      <small>${about.filter(Boolean).join(' · ')}</small>
    </td>
    <td>${state(member, id === ring.evicted)}</td>
    <td class="number less">
      ${number(member.partitions)}${member.partitionsAfter === member.partitions ? nothing : html` → ${number(member.partitionsAfter)}`}
    </td>
    <td class="number">${bytes(member.storedBytes)}</td>
    <td class="number less">
      ${report?.diskBytes ? html`${bytes(report.freeBytes)}<small>of ${bytes(report.diskBytes)}</small>` : '–'}
    </td>
    <td class="number">${rate === undefined ? '–' : html`${number(rate)}/s`}</td>
    <td class="number less">${p99 ? milliseconds(p99) : '–'}</td>
    <td class="less nowrap">${member.program}</td>
  </tr>`;
}

function state(member, isEvicted) {
  const wasStopped = !isEvicted && member.standing === 'leaving-for-restart' && !member.problem;
  if (wasStopped && !member.inRing && !member.partitionsAfter) {
    return html`<span class="state">left</span>`;
  }
  const words = [
    wasStopped ? 'restarting' : member.liveness,
    ...(member.inRing ? [] : [isEvicted ? 'evicted' : 'not in the ring']),
    ...(member.writable ? [] : ['read-only']),
  ].join(', ');
  return html`<span
      class="state ${member.liveness === 'up' && member.writable ? 'good' : member.liveness === 'suspect' ? 'warn' : 'bad'}"
      >${words}</span
    >
    ${member.hints ? html`<small class="nowrap">${count(member.hints, 'hint')}</small>` : nothing}`;
}
