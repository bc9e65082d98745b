// The user's permissions. Views look here first, because the node writes each refused request to its audit log.

import { get } from './api.js';

/** For a node before 0.7, which a load balancer may choose during an upgrade. */
const UNKNOWN = { grants: [{ rights: ['read', 'write', 'admin'], buckets: ['*'] }] };

/** The answer of `v1/whoami`; undefined until the node has given it. */
export let identity;

export async function identify() {
  identity = await get('v1/whoami').catch((error) => {
    if (error.status !== 404) throw error;
    return UNKNOWN;
  });
}

export function forget() {
  identity = undefined;
}

/** The buckets and prefixes for which the user has a permission, such as `carts`, `team-*` or `carts/ann-*`. */
export const scopesOf = (right) => [
  ...new Set(identity?.grants.filter(({ rights }) => rights.includes(right)).flatMap(({ buckets }) => buckets)),
];

/** Whether the user has a permission for the whole cluster. */
export const may = (right) =>
  right === 'metrics' ? scopesOf(right).length > 0 || may('admin') : scopesOf(right).includes('*');
