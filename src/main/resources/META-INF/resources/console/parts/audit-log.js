// What people have changed at this node, and which requests it has refused.

import { printable, time } from '../format.js';
import { html, nothing } from '../lib.js';

/** @param audit the answer of `v1/audit` */
export const auditLog = ({ node, entries }) =>
  html`<section class="panel" id="audit">
    <h2>Audit log of ${node}</h2>
    <p class="quiet">Administrative changes and denied requests, newest first. Each node keeps its own log.</p>
    ${
      entries.length
        ? html`<table>
            <thead>
              <tr>
                <th>Time</th>
                <th>Client</th>
                <th>Request</th>
                <th class="less">Address</th>
                <th class="number">Status</th>
              </tr>
            </thead>
            <tbody>
              ${entries.map(
                (entry) =>
                  html`<tr>
                    <td class="nowrap">${time(entry.time)}</td>
                    <td>${printable(entry.who ?? '–')}</td>
                    <td>
                      ${printable(entry.what)}
                      ${entry.why ? html`<small class="bad">${printable(entry.why)}</small>` : nothing}
                      ${entry.detail ? html`<small>${printable(JSON.stringify(entry.detail))}</small>` : nothing}
                    </td>
                    <td class="less nowrap">${entry.from}</td>
                    <td class="number">${entry.status || 'none'}</td>
                  </tr>`,
              )}
            </tbody>
          </table>`
        : html`<p>No entries yet.</p>`
    }
  </section>`;
