// What people have changed at this node, and which requests it has refused.

import { time } from '../format.js';
import { html, nothing } from '../lib.js';

/** @param audit the answer of `v1/audit` */
export const auditLog = ({ node, entries }) =>
  html`<section class="panel" id="audit">
    <h2>Changes and refusals at ${node}</h2>
    <p class="quiet">The latest first. Each node keeps its own, and writes them to its log.</p>
    ${
      entries.length
        ? html`<table>
            <thead>
              <tr>
                <th>Time</th>
                <th>Who</th>
                <th>What</th>
                <th class="less">From</th>
                <th class="number">Answer</th>
              </tr>
            </thead>
            <tbody>
              ${entries.map(
                (entry) =>
                  html`<tr>
                    <td class="nowrap">${time(entry.time)}</td>
                    <td>${entry.who ?? '–'}</td>
                    <td>
                      ${entry.what} ${entry.why ? html`<small class="bad">${entry.why}</small>` : nothing}
                      ${entry.detail ? html`<small>${JSON.stringify(entry.detail)}</small>` : nothing}
                    </td>
                    <td class="less nowrap">${entry.from}</td>
                    <td class="number">${entry.status || 'none'}</td>
                  </tr>`,
              )}
            </tbody>
          </table>`
        : html`<p>Nothing so far.</p>`
    }
  </section>`;
