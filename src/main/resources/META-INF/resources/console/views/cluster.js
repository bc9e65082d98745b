// The ring, its members, and what is wrong now.

import { get } from '../api.js';
import { adviceFor, verdictOf } from '../advice.js';
import { coloursOf, swatch } from '../colours.js';
import { bytes, count, milliseconds, number } from '../format.js';
import { html, nothing } from '../lib.js';
import { ask, nodes } from '../loads.js';
import { addressAt } from '../other-nodes.js';
import { links } from '../parts/links.js';
import { ring } from '../ring.js';

const REFRESH_MILLIS = 2000;
/** With more members, each gets one line. */
const MANY = 12;

export function show(page) {
  let owners = [];
  let version;
  let status;
  let diagnosis;
  let pointed;
  const draw = () =>
    page.show(
      view(status, diagnosis, owners, pointed ?? page.query.get('node'), (id) => {
        pointed = id;
        draw();
      }),
    );
  page.every(REFRESH_MILLIS, async () => {
    const [now, first] = await Promise.all([
      get('v1/cluster/status'),
      status ? undefined : get('v1/cluster/ring'),
    ]).catch(leaveIfForbidden);
    if (now.ring.version !== version) ({ owners, version } = first ?? (await get('v1/cluster/ring')));
    status = now;
    draw();
    // A node that does not answer holds this up for two seconds.
    [diagnosis] = await Promise.all([get('v1/cluster/doctor'), ask()]);
    draw();
  });
}

/** This is the start page, but many access keys may use only data. */
function leaveIfForbidden(error) {
  if (error.status === 403 && !location.hash) location.replace('#/data');
  throw error;
}

function view(status, diagnosis, owners, chosen, point) {
  const colours = coloursOf(status.members);
  const { partitions, version } = status.ring;
  const replicas = Math.min(status.ring.replicas, status.ring.members.length);
  return html`<h1 class="sr">Cluster</h1>
    ${health(status, diagnosis?.findings)} ${sites(status)}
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
            ${status.members.map((member) => row(member, status.seenBy, colours, chosen, point))}
          </tbody>
        </table>
      </section>
    </div>
    ${links(status.members, diagnosis?.links)}`;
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

function row(member, seenBy, colours, chosen, point) {
  const { id } = member;
  const load = nodes.get(id);
  const { report, now = {} } = load ?? {};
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
    <td>${state(member)}</td>
    <td class="number less">
      ${number(member.partitions)}${member.partitionsAfter === member.partitions ? nothing : html` → ${number(member.partitionsAfter)}`}
    </td>
    <td class="number">${bytes(member.storedBytes)}</td>
    <td class="number less">
      ${report?.diskBytes ? html`${bytes(report.freeBytes)}<small>of ${bytes(report.diskBytes)}</small>` : '–'}
    </td>
    <td class="number">${now.rate === undefined ? '–' : html`${number(now.rate)}/s`}</td>
    <td class="number less">${now.p99 ? milliseconds(now.p99) : '–'}</td>
    <td class="less nowrap">${member.program}</td>
  </tr>`;
}

function state(member) {
  const words = [
    member.standing === 'leaving-for-restart' && !member.problem ? 'restarting' : member.liveness,
    ...(member.inRing ? [] : ['not in the ring']),
    ...(member.writable ? [] : ['read-only']),
  ].join(', ');
  return html`<span
      class="state ${member.liveness === 'up' && member.writable ? 'good' : member.liveness === 'suspect' ? 'warn' : 'bad'}"
      >${words}</span
    >
    ${member.hints ? html`<small class="nowrap">${count(member.hints, 'hint')}</small>` : nothing}`;
}
