// Whether all keys are served and what is wrong, then the members with the ring, and then the last hour.

import { get } from '../api.js';
import { adviceFor } from '../advice.js';
import { availabilityOf, membersUp } from '../availability.js';
import { coloursOf, swatch } from '../colours.js';
import { bytes, count, milliseconds, number } from '../format.js';
import { LastHour } from '../history/last-hour.js';
import { may } from '../identity.js';
import { html, nothing } from '../lib.js';
import { addressAt } from '../other-nodes.js';
import { links } from '../parts/links.js';
import { tiles } from '../parts/tiles.js';
import { ring } from '../ring.js';

const REFRESH_MILLIS = 2000;
const UPKEEP_MILLIS = 15_000;
const CHARTS = ['requestsPerSecond', 'errorsPerSecond', 'p99Millis', 'diskUsedPercent', 'cpuWaitPercent', 'memoryBytes'];
/** With more members, each gets one line, and those that are not up come first. */
const MANY = 12;

export function show(page) {
  let rings;
  let versions;
  let status;
  let diagnosis;
  let loads;
  let pointed;
  let upkeep;
  let keys;
  const point = (id) => {
    pointed = id;
    draw();
  };
  const draw = () =>
    status &&
    page.show(view({ status, diagnosis, loads, rings, hour, upkeep, keys }, pointed ?? page.query.get('node'), point));
  const hour = new LastHour(page, CHARTS, draw);
  page.every(UPKEEP_MILLIS, async () => {
    [upkeep, { keys }] = await Promise.all([get('v1/cluster/upkeep'), may('admin') ? get('v1/keys') : {}]);
    draw();
  });
  page.every(REFRESH_MILLIS, async () => {
    const [now, first] = await Promise.all([get('v1/cluster/status'), status ? undefined : get('v1/cluster/ring')]);
    if (versionsOf(now.ring, now.change?.to) !== versions) {
      const current = first ?? (await get('v1/cluster/ring'));
      rings = [current.owners, ...(current.next ? [current.next.owners] : [])];
      versions = versionsOf(current, current.next);
    }
    status = now;
    draw();
    // A node that does not answer holds this up for two seconds.
    [diagnosis, loads] = await Promise.all([get('v1/cluster/doctor'), get('v1/cluster/load')]);
    draw();
  });
}

const versionsOf = (current, next) => `${current.version} ${next?.version}`;

function view({ status, diagnosis, loads, rings, hour, upkeep, keys }, chosen, point) {
  const colours = coloursOf(status.members);
  const isDense = status.members.length > MANY;
  const isUp = ({ liveness }) => liveness === 'up';
  const members = isDense ? status.members.toSorted((one, other) => isUp(one) - isUp(other)) : status.members;
  return html`<h1 class="sr">Cluster</h1>
    ${health(status, rings, diagnosis?.findings)}
    <div class="cluster">
      <section class="panel members" tabindex=${isDense ? 0 : nothing}>
        <table id="members" class=${isDense ? 'dense' : ''}>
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
            ${members.map((member) => row(member, status, loads, hour.timeline, colours, chosen, point))}
          </tbody>
        </table>
      </section>
      ${ringFigure(status.ring, rings[0], colours, chosen)}
    </div>
    ${clusterVersion(status)} ${erasure(status)} ${sites(status)} ${tiles(hour.timeline, upkeep, keys)} ${hour.element} ${links(status.members, diagnosis?.links)}`;
}

function ringFigure({ partitions, version, replicas, members }, owners, colours, chosen) {
  const copies = Math.min(replicas, members.length);
  return html`<figure class="panel">
    ${ring(owners, colours, {
      only: colours.has(chosen) ? chosen : undefined,
      words: [`ring ${version}`, count(partitions, 'partition')],
      label: `The ring: ${count(partitions, 'partition')}, each with ${count(copies, 'replica')}`,
    })}
    <figcaption class="quiet">
      The owners of each partition${copies > 1 ? ', the first one outermost' : ''}
    </figcaption>
  </figure>`;
}

function clusterVersion({ clusterVersion: { summary } }) {
  return html`<p class="quiet" id="cluster-version">${summary[0].toUpperCase()}${summary.slice(1)}.</p>`;
}

function erasure({ erasure: known }) {
  if (!known) return nothing;
  const { summary, late, holds } = known;
  const shown = holds.filter(({ remedy }) => late || remedy);
  return html`<p class=${late ? 'warn' : 'quiet'} id="erasure">
    ${summary[0].toUpperCase()}${summary.slice(1)}.
    ${shown.map(({ observed, remedy }) => `Held back: ${observed}. ${remedy.replaceAll('`', '')} `)}
  </p>`;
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

/** Red means that some keys are not served. A dead member that the others make up for is amber. */
function health({ members, seenBy, standing }, rings, findings) {
  const { headline, detail, areAllServed } = availabilityOf(members, rings, findings);
  const needsAttention =
    findings?.some(({ level }) => level !== 'info') || members.some((each) => each.inRing && each.liveness !== 'up');
  const [style, words] = needsAttention ? ['warn', 'Needs attention'] : findings ? ['good', 'Healthy'] : ['quiet', 'Checking …'];
  const isMember = members.some(({ id, inRing }) => id === seenBy && inRing);
  return html`<section class="health ${areAllServed ? style : 'bad'}" id="health" aria-label="Health">
    <p class="summary">
      <strong class=${areAllServed ? 'good' : 'bad'}>${headline}</strong>
      <span>${membersUp(members)} ${isMember ? nothing : `${standing}.`}</span>
      ${areAllServed ? html`<span class="state ${style}">${words}</span>` : nothing}
    </p>
    ${detail ? html`<p>${detail}</p>` : nothing} ${adviceFor(findings)}
  </section>`;
}

function row(member, { seenBy, ring }, loads, timeline, colours, chosen, point) {
  const { id } = member;
  const report = loads?.nodes.find(({ node }) => node === id)?.report;
  const [rate, p99] = ['requestsPerSecond', 'p99Millis'].map((measure) =>
    member.liveness === 'down' ? undefined : (timeline?.valueOf(id, measure) ?? undefined),
  );
  const weight = member.weight === 100 ? '' : `weight ${member.weight}`;
  const about = [id === seenBy ? 'this node' : '', member.zone === 'default' ? '' : member.zone, weight, member.http];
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
    <td class="number less" title=${report?.diskBytes ? `of ${bytes(report.diskBytes)}` : nothing}>
      ${report?.diskBytes ? bytes(report.freeBytes) : '–'}
    </td>
    <td class="number">${rate === undefined ? '–' : html`${number(rate)}/s`}</td>
    <td class="number less">${p99 ? milliseconds(p99) : '–'}</td>
    <td class="less nowrap">${member.program}</td>
  </tr>`;
}

function state(member, isEvicted) {
  const wasStopped = !isEvicted && member.standing === 'leaving-for-restart' && !member.problem;
  if ((wasStopped || (member.liveness === 'down' && !isEvicted)) && !member.inRing && !member.partitionsAfter) {
    return html`<span class="state">${wasStopped ? 'left' : 'gone, not in the ring'}</span>`;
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
