// One key or record: its value or siblings, its records, its position on the ring, and what each replica holds.

import { get } from '../api.js';
import { coloursOf } from '../colours.js';
import { count } from '../format.js';
import { may } from '../identity.js';
import { isRecord, linkTo, partsOf, pathOf, withoutSort } from '../keys.js';
import { html, nothing } from '../lib.js';
import { follow } from '../parts/follow.js';
import { address, badge, heading } from '../parts/frame.js';
import { read } from '../values.js';
import { conflicts, readConflicts } from './conflicts.js';
import { confirmRemoval } from './listing.js';
import { badgesOf, propertiesOf } from './properties.js';
import { hasRange, readRecords, recordOpener, records } from './records.js';
import { siblings } from './siblings.js';
import { value } from './value.js';
import { whereabouts } from './whereabouts.js';

export async function showKey(page, bucket, key) {
  const properties = await propertiesOf(bucket);
  const path = pathOf(key) && `${encodeURIComponent(bucket)}/${pathOf(key)}`;
  const [found, place, members] = await Promise.all([
    read(bucket, key, properties),
    path && get(`v1/explain/${path}`),
    may('metrics') ? get('v1/cluster/members') : undefined,
  ]);
  const isDocument = path && properties.conflictPolicy === 'merge' && !properties.table && found.versions.length === 1;
  const hidden = isDocument ? await readConflicts(path) : [];
  const removal = page.run(() => confirmRemoval(page, bucket, key, found));
  const [name, sort] = partsOf(key);
  const steps = [[bucket, address({ bucket })], [name, linkTo(bucket, withoutSort(key))], ...(sort ? [[sort]] : [])];
  let hasOnlyRecords;
  const draw = (listed) => {
    // In a bucket with records, most keys have no value of their own, and that is not worth a mention.
    hasOnlyRecords ??= !found.versions.length && Boolean(listed && (listed.keys?.length || hasRange(page)));
    const subject = { page, bucket, key, found, removal, properties, hasOnlyRecords };
    const own = [conflicts(subject, hidden), found.versions.length > 1 ? siblings(subject) : value(subject)];
    const list = listed ? records(page, bucket, key, listed) : nothing;
    page.show(
      html`${heading(steps, badgeOf(found.versions, properties))}
        <div class="main-and-side">
          <div class="stack">${hasOnlyRecords ? [list, own] : [own, list]}</div>
          <div class="stack">
            ${listed && !properties.table ? recordOpener(page, bucket, key) : nothing}
            ${place ? whereabouts(place, coloursOf(members?.members ?? []), hasOnlyRecords) : nothing}
          </div>
        </div>`,
    );
  };
  // Only the records are read again. An edit of the value must replace nothing but what its user has seen.
  if (path && properties.records && !isRecord(key)) await follow(page, () => readRecords(page, bucket, key), draw);
  else draw(undefined);
}

/** Beside a key, the name of the kind "Siblings" would read as if this key had some. */
function badgeOf(versions, properties) {
  if (versions.length > 1) return badge(count(versions.length, 'sibling'), 'alert');
  return properties.conflictPolicy === 'siblings' ? nothing : badgesOf(properties)[0];
}
