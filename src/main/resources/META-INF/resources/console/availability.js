// Works out from the ring and the states of its members whether all keys are served.

import { count, list, number } from './format.js';

/** A read or write waits for two nodes by default, and these may be fallbacks. */
const DEFAULT_QUORUM = 2;
const NAMED_MEMBERS = 6;

const isUp = ({ liveness }) => liveness === 'up';

/**
 * @param rings the owners of each partition: in the current ring and, during a ring change, in the next one
 * @param findings of the doctor; undefined until the node has answered
 * @returns whether all keys are served, in a `headline` and perhaps a `detail`
 */
export function availabilityOf(members, rings, findings) {
  const [owners] = rings;
  if (!owners.length) return { headline: 'No keys are served yet', detail: 'This node has no ring.' };
  const up = new Set(members.filter(isUp).map(({ id }) => id));
  const writable = new Set(members.filter((member) => isUp(member) && member.writable).map(({ id }) => id));
  const among = (nodes, ids) => ids.filter((id) => nodes.has(id)).length;
  const lackMajority = (nodes) =>
    owners.filter((_, partition) => rings.some((ring) => 2 * among(nodes, ring[partition]) <= ring[partition].length));
  const share = (some) => `${number(some.length)} of ${count(owners.length, 'partition')}`;

  if (findings?.some(({ rule }) => rule === 'data-lost')) return { headline: 'Some data is lost' };
  if (among(up, [...new Set(rings.flat(2))]) < Math.min(DEFAULT_QUORUM, owners[0].length))
    return { headline: 'Keys are not served', detail: 'Too few members are up for the default quorums.' };
  const ownerless = owners.filter((ids) => !among(up, ids));
  if (ownerless.length)
    return {
      headline: "Some keys can't be read",
      detail: `No owner is up for ${share(ownerless)}, and no majority for ${number(lackMajority(up).length)}.`,
    };
  if (lackMajority(up).length)
    return {
      headline: 'Some keys lack a majority',
      detail: `Strong buckets and strict quorums fail in ${share(lackMajority(up))}. Other requests are served, but reads may be stale.`,
    };
  if (lackMajority(writable).length)
    return {
      headline: 'Some writes are refused',
      detail: `All keys can be read, but too few owners take writes in ${share(lackMajority(writable))}.`,
    };
  return { headline: 'All keys are served', areAllServed: true };
}

/** Says how many members of the ring are up, and names the others. */
export function membersUp(members) {
  const all = members.filter(({ inRing }) => inRing);
  const absent = all.filter((member) => !isUp(member)).map(({ id }) => id);
  if (!all.length) return '';
  if (!absent.length) return all.length === 1 ? 'The only member is up.' : `All ${all.length} members are up.`;
  const up = all.length - absent.length;
  const names = absent.length > NAMED_MEMBERS ? '' : `; ${list(absent)} ${absent.length === 1 ? 'is' : 'are'} not`;
  return `${up} of ${count(all.length, 'member')} ${up === 1 ? 'is' : 'are'} up${names}.`;
}
