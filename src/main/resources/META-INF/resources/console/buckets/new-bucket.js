// The form that creates a bucket of any kind, or a table.

import { get } from '../api.js';
import { may } from '../identity.js';
import { html } from '../lib.js';
import { checkbox, input, valuesOf } from '../parts/fields.js';
import { heading } from '../parts/frame.js';
import { createTable, tableFields } from '../tables/new-table.js';
import { keysPath, readListing } from './listing.js';
import {
  areDefaults,
  kindBadge,
  KINDS,
  LONGEST_NAME,
  prefixOfTables,
  propertiesOf,
  setProperties,
  tableNameOf,
} from './properties.js';

export function showNewBucket(page, chosen = 'siblings') {
  const isTable = chosen === 'table';
  const create = page.run(async (event) => {
    const values = valuesOf(event.target);
    await refuseUsed(values.name);
    await (isTable ? createTable(values) : createBucket(values));
    page.visit({ [isTable ? 'table' : 'bucket']: values.name });
    return `Created ${values.name}.`;
  });
  const choice = ([kind, { about }]) =>
    html`<label class="choice">
      <input
        type="radio"
        id="kind-${kind}"
        name="kind"
        value=${kind}
        ?checked=${kind === chosen}
        @change=${() => showNewBucket(page, kind)}
      />${kindBadge(kind)}<small>${about}</small>
    </label>`;
  page.show(
    html`${heading([['New bucket']])}
      <form class="panel slim" id="create" @submit=${create}>
        ${input('Name', 'name', {
          required: true,
          pattern: `[A-Za-z0-9._\\-]${isTable ? '{3,255}' : '{1,64}'}`,
          hint: 'Letters, digits, dots, dashes and underscores.',
        })}
        <fieldset class="choices">
          <legend>Kind</legend>
          ${Object.entries(KINDS).map(choice)}
        </fieldset>
        ${isTable ? tableFields() : checkbox('Allow sorted records under each key', 'records')}
        <button>Create</button>
      </form>`,
  );
}

const createBucket = ({ name, kind, records }) =>
  setProperties(name, { conflictPolicy: kind, ...(records ? { records: true } : {}) });

/**
 * Every name is a bucket already, so one exists if it has a key or a property. Changing its kind could discard its
 * siblings, and can't always be undone. Commands and grants can't tell a bucket from a table of the same name.
 */
async function refuseUsed(name) {
  const [isBucket, isTable] = await Promise.all([isUsedBucket(name), hasTable(name)]);
  if (isBucket || isTable) throw new RangeError(`The ${isTable ? 'table' : 'bucket'} ${name} already exists.`);
}

async function isUsedBucket(name) {
  if (name.length > LONGEST_NAME) return false;
  const [present, { keys }] = await Promise.all([propertiesOf(name), readListing(keysPath(name, { limit: 1 }), 1)]);
  return keys.length > 0 || !areDefaults(present);
}

async function hasTable(name) {
  // An access key that is limited to some buckets can't list those of tables.
  if (!may('read')) return false;
  const { buckets } = await get(`v1/buckets?prefix=${prefixOfTables(name)}.`);
  const all = await Promise.all(buckets.map(({ bucket }) => propertiesOf(bucket)));
  return all.some((properties) => tableNameOf(properties) === name);
}
