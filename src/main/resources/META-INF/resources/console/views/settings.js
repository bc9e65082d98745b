// The settings of one node, compared with those of the others, and the certificates of all.

import { get } from '../api.js';
import { list, time } from '../format.js';
import { identity, may } from '../identity.js';
import { html, nothing } from '../lib.js';
import { select } from '../parts/fields.js';
import { empty } from '../parts/frame.js';
import { expiry } from '../parts/tiles.js';

const MAX_OTHERS = 3;
const USES = { '--tls': 'Node', '--http-tls': 'HTTPS', '--client-ca': 'Client CA' };

export async function show(page) {
  const [upkeep, all] = await Promise.all([get('v1/cluster/upkeep'), may('admin') && get('v1/cluster/settings')]);
  const { silentNodes } = all || upkeep;
  page.show(
    html`<h1 class="sr">Settings</h1>
      ${silentNodes.length ? html`<p class="warn">No report from ${list(silentNodes)}.</p>` : nothing}
      <div class="main-and-side">
        <section class="panel" id="settings">
          ${all ? settings(page, all.nodes) : empty("The nodes' settings need the permission admin.")}
        </section>
        <section class="panel" id="certificates">
          <h2>Certificates</h2>
          <table>
            ${upkeep.certificates.map(certificate)}
          </table>
          ${upkeep.certificates.length ? nothing : empty('TLS is off.')}
        </section>
      </div>`,
  );
}

function certificate({ node, flag, ends }) {
  const { value, style } = expiry(ends);
  return html`<tr>
    <td><strong>${node}</strong><small>${USES[flag]} (${flag})</small></td>
    <td class="number ${style}">${value}<small>${time(ends)}</small></td>
  </tr>`;
}

function settings(page, nodes) {
  const chosen = nodes.find(({ node }) => node === (page.query.get('node') ?? identity.node)) ?? nodes[0];
  if (!chosen) return nothing;
  const row = ({ flag, value, changed }) =>
    html`<tr class=${changed ? '' : 'quiet'}>
      <td><code>${flag}</code></td>
      <td><code>${value || '–'}</code></td>
      <td class="less">${differences(nodes, flag, value)}</td>
    </tr>`;
  return html`<div class="row spread">
      <div>
        <h2>Settings of ${chosen.node}</h2>
        <p class="quiet">The flags with which the node was started. Defaults are grey.</p>
      </div>
      ${select(
        'Node',
        'node',
        nodes.map(({ node }) => [node, node]),
        chosen.node,
        (node) => page.go({ node }),
      )}
    </div>
    <table>
      <thead>
        <tr>
          <th>Flag</th>
          <th>Value</th>
          <th class="less">Differs on</th>
        </tr>
      </thead>
      <tbody>
        ${chosen.settings.toSorted((one, other) => other.changed - one.changed).map(row)}
      </tbody>
    </table>`;
}

function differences(nodes, flag, value) {
  const others = nodes.flatMap(({ node, settings: all }) =>
    all.filter((each) => each.flag === flag && each.value !== value).map((each) => `${node}: ${each.value || '–'}`),
  );
  const more = others.length > MAX_OTHERS ? [`and ${others.length - MAX_OTHERS} more`] : [];
  return [...others.slice(0, MAX_OTHERS), ...more].map((line) => html`<small>${line}</small>`);
}
