// Where a key is on the ring, and which versions of it each replica holds.

import { swatch } from '../colours.js';
import { html, nothing } from '../lib.js';
import { place } from '../ring.js';
import { time } from '../format.js';
import { letter } from './siblings.js';

const TOKEN_DIGITS = 8;

/**
 * @param explanation the answer of `v1/explain`
 * @param colours of the members, if they are known
 * @param hasOnlyRecords whether the key has records, and no value of its own
 */
export function whereabouts({ token, partition, replicas, merged }, colours, hasOnlyRecords) {
  const current = [...merged.siblings].sort((one, other) => Date.parse(one.time) - Date.parse(other.time));
  const old = new Map(
    replicas
      .flatMap((replica) => replica.siblings ?? [])
      .filter(({ dot }) => !current.some((version) => version.dot === dot))
      .map((version) => [version.dot, version]),
  );
  const columns = [
    ...current.map((version, index) => ({
      ...version,
      title: version.deleted ? 'delete' : current.length > 1 ? letter(index) : 'value',
    })),
    ...[...old.values()].map((version) => ({ ...version, title: 'old' })),
  ];
  const share = parseInt(token.slice(0, TOKEN_DIGITS), 16) / 16 ** TOKEN_DIGITS;
  const owners = replicas.filter((replica) => replica.owner);
  const isAnySilent = owners.some(({ siblings }) => !siblings);
  const behind = owners.filter((replica) => replica.siblings && !current.every(({ dot }) => holds(replica, dot)));
  return html`<section class="panel" id="replicas">
    <h2>Replicas</h2>
    <div class="place-row">
      ${place(share, `The key is in partition ${partition}`)}
      <p>
        Partition ${partition}<br /><small title=${token}
          >The key's hash (${token.slice(0, TOKEN_DIGITS)}…) is its position on the ring.</small
        >
      </p>
    </div>
    <table>
      <thead>
        <tr>
          <th>Preference list</th>
          ${columns.map(heading)}
        </tr>
      </thead>
      <tbody>
        ${replicas.map(
          (replica) =>
            html`<tr id="replica-${replica.node}">
              <td>
                ${swatch(colours.get(replica.node))}<strong>${replica.node}</strong>
                <small
                  >${replica.owner ? 'owner' : 'fallback'}${replica.hinted ? ', holds a hint' : ''}
                  ${['up', replica.answer].includes(replica.liveness) ? nothing : html`<span class="bad">${replica.liveness}</span>`}</small
                >
              </td>
              ${
                replica.siblings
                  ? columns.map((column) => cell(replica, column))
                  : html`<td colspan=${Math.max(1, columns.length)} class="middle bad">${replica.answer}</td>`
              }
            </tr>`,
        )}
      </tbody>
    </table>
    ${
      merged.lockedBy
        ? html`<p id="lock" title="transaction ${merged.lockedBy}">
            A transaction has locked this key. Writes wait until it ends.
          </p>`
        : nothing
    }
    <p class="quiet">${summary(columns.length > 0, behind.length > 0, isAnySilent, hasOnlyRecords)}</p>
  </section>`;
}

function summary(hasVersions, isAnyBehind, isAnySilent, hasOnlyRecords) {
  if (isAnyBehind) return 'Some replicas are out of date. Read repair or anti-entropy will update them.';
  if (hasVersions) return isAnySilent ? 'The replicas that answered are in sync.' : 'All replicas are in sync.';
  return hasOnlyRecords
    ? "These nodes store the key's records. Open a record to compare its replicas."
    : 'No replica that answered has a value.';
}

const heading = (version) =>
  html`<th class="middle" title="version ${version.dot}">${version.title}<small>${time(version.time)}</small></th>`;

const holds = (replica, dot) => replica.siblings?.some((version) => version.dot === dot);

const cell = (replica, { dot }) =>
  holds(replica, dot)
    ? html`<td class="middle good"><span aria-label="has this version">●</span></td>`
    : html`<td class="middle quiet"><span aria-label="lacks this version">○</span></td>`;
