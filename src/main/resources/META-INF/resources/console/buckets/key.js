// One key or record: its value or siblings, its records, its position on the ring, and what each replica holds.

import { get } from '../api.js';
import { coloursOf } from '../colours.js';
import { may } from '../identity.js';
import { isRecord, linkTo, partsOf, pathOf, withoutSort } from '../keys.js';
import { html, nothing } from '../lib.js';
import { address, heading } from '../parts/frame.js';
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
  const [found, place, members, listed] = await Promise.all([
    read(bucket, key, properties),
    path && get(`v1/explain/${path}`),
    may('metrics') ? get('v1/cluster/members') : undefined,
    path && properties.records && !isRecord(key) && readRecords(page, bucket, key),
  ]);
  const isDocument = path && properties.conflictPolicy === 'merge' && !properties.table && found.versions.length === 1;
  const hidden = isDocument ? await readConflicts(path) : [];
  // In a bucket with records, most keys have no value of their own, and that is not worth a mention.
  const hasOnlyRecords = !found.versions.length && Boolean(listed && (listed.keys?.length || hasRange(page)));
  const removal = page.run(() => confirmRemoval(page, bucket, key, found));
  const subject = { page, bucket, key, found, removal, properties, hasOnlyRecords };
  const own = [conflicts(subject, hidden), found.versions.length > 1 ? siblings(subject) : value(subject)];
  const [name, sort] = partsOf(key);
  const steps = [[bucket, address({ bucket })], [name, linkTo(bucket, withoutSort(key))], ...(sort ? [[sort]] : [])];
  const list = listed ? records(page, bucket, key, listed) : nothing;
  page.show(
    html`${heading(steps, badgesOf(properties)[0])}
      <div class="main-and-side">
        <div class="stack">${hasOnlyRecords ? [list, own] : [own, list]}</div>
        <div class="stack">
          ${listed && !properties.table ? recordOpener(page, bucket, key) : nothing}
          ${place ? whereabouts(place, coloursOf(members?.members ?? []), hasOnlyRecords) : nothing}
        </div>
      </div>`,
  );
}
