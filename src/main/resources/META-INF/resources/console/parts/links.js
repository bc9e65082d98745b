// Who reaches whom, and how fast: a row for each node that connects, and a column for each node that it connects to.

import { milliseconds } from '../format.js';
import { html, nothing, svg } from '../lib.js';

/** With more nodes, the cells have no room for text. */
const MANY = 12;
const FAST_MILLIS = 10;
/** Longer than between any two continents. The doctor marks only links that are slower than the others. */
const SLOW_MILLIS = 400;
const KINDS = {
  fast: `under ${FAST_MILLIS} ms`,
  far: `${FAST_MILLIS} ms or more`,
  troubled: `unsteady, unusually slow, or over ${SLOW_MILLIS} ms`,
  broken: 'no connection',
  unknown: 'no report',
};

/** @param rows the links of the diagnosis; undefined until the node has answered */
export function links(members, rows) {
  if (members.length < 2 || !rows) return nothing;
  const ids = members.map(({ id }) => id);
  const byNode = new Map(rows.map((row) => [row.from, row]));
  const cell = (from, to) => (from === to ? { kind: 'self', text: '' } : cellOf(byNode.get(from), to));
  return html`<section class="panel links" id="links">
    <h2>Who reaches whom</h2>
    ${ids.length > MANY ? map(ids, cell) : table(ids, cell)}
    <p class="quiet">
      The typical round trip in the last 20 seconds, from the node of each row to the node of each column. A marked row
      or column points to a node, and a single cell to a link.
    </p>
    <ul class="quiet">
      ${Object.entries(KINDS).map(([kind, words]) => html`<li><span class="link-${kind}"></span>${words}</li>`)}
    </ul>
  </section>`;
}

function cellOf(row, to) {
  if (row?.unreachable.includes(to)) return { kind: 'broken', text: 'no link' };
  const millis = row?.roundTripMillis[to];
  if (typeof millis !== 'number') return { kind: 'unknown', text: '?' };
  if (row.troubled.includes(to) || millis > SLOW_MILLIS) return { kind: 'troubled', text: `${milliseconds(millis)} !` };
  return { kind: millis < FAST_MILLIS ? 'fast' : 'far', text: milliseconds(millis) };
}

function table(ids, cell) {
  const data = ({ kind, text }) => html`<td class="link-${kind}" title=${KINDS[kind] ?? nothing}>${text}</td>`;
  return html`<table>
    <tr>
      <td></td>
      ${ids.map((to) => html`<th scope="col">to ${to}</th>`)}
    </tr>
    ${ids.map(
      (from) =>
        html`<tr>
          <th scope="row">from ${from}</th>
          ${ids.map((to) => data(cell(from, to)))}
        </tr>`,
    )}
  </table>`;
}

/** Draws one path per kind, because a hundred nodes have ten thousand links. */
function map(ids, cell) {
  const paths = {};
  ids.forEach((from, y) => ids.forEach((to, x) => (paths[cell(from, to).kind] ??= []).push(`M${x} ${y}h.9v.9h-.9z`)));
  const describe = ({ currentTarget: picture, clientX, clientY }) => {
    const { left, top, width } = picture.getBoundingClientRect();
    const [from, to] = [clientY - top, clientX - left].map((at) => ids[Math.floor((at / width) * ids.length)]);
    if (from && to && from !== to) picture.nextElementSibling.value = `From ${from} to ${to}: ${cell(from, to).text}`;
  };
  return html`<svg viewBox="0 0 ${ids.length} ${ids.length}" role="img" aria-label="All links" @mousemove=${describe}>
      ${Object.entries(paths).map(([kind, cells]) => svg`<path class="link-${kind}" d=${cells.join('')} />`)}
    </svg>
    <output>Hover over a cell to see its nodes.</output>`;
}
