// How far a change of the ring is.

import { withCommands } from '../advice.js';
import { post } from '../api.js';
import { coloursOf, swatch } from '../colours.js';
import { agrees } from '../dialog.js';
import { bytes, count, duration, number } from '../format.js';
import { html, nothing } from '../lib.js';

const PHASES = {
  none: 'not yet informed',
  prepared: 'receiving partitions',
  received: 'all partitions received',
  locked: 'ready to switch',
  ready: 'reading from the new owners',
};

export function progress(page, { change, waitingFor, members }) {
  const colours = coloursOf(members);
  const sum = (field) => change.members.reduce((all, member) => all + member[field], 0);
  const left = Math.max(0, ...change.members.map((member) => member.secondsLeft ?? 0));
  const cancel = page.run(async () => {
    if (!(await agrees('Abort this change? The ring stays as it was.', 'Abort'))) return;
    await post('v1/cluster/cancel');
  });
  return html`<h1>The ring is changing</h1>
    <section class="panel" id="progress">
      <p>
        <strong>${number(sum('received'))} of ${count(sum('gains'), 'partition replica')}</strong>
        ${sum('gains') === 1 ? 'has' : 'have'} moved,
        ${bytes(sum('receivedBytes'))}${left ? `, about ${duration(left)} left` : ''}. The cluster keeps serving
        requests.
      </p>
      <progress
        max=${Math.max(1, sum('gains'))}
        .value=${sum('received')}
        aria-label="Partition replicas moved"
      ></progress>
      ${waitingFor.map((reason) => html`<p class="warn">${withCommands(reason)}</p>`)}
      <div class="row buttons"><button class="danger" id="withdraw" @click=${cancel}>Abort the change</button></div>
    </section>
    <section class="panel">
      <table>
        <thead>
          <tr>
            <th>Node</th>
            <th>State</th>
            <th class="number">Received</th>
            <th class="number less">Rate</th>
            <th class="number less">Time left</th>
          </tr>
        </thead>
        <tbody>
          ${change.members.map(
            (member) =>
              html`<tr>
                <td>${swatch(colours.get(member.id))}<strong>${member.id}</strong></td>
                <td>
                  ${member.phase === 'prepared' && !member.gains ? 'waiting for other nodes' : (PHASES[member.phase] ?? member.phase)}
                </td>
                <td class="number">
                  ${member.gains ? html`${number(member.received)} of ${number(member.gains)}<small>${bytes(member.receivedBytes)}</small>` : '–'}
                </td>
                <td class="number less">${member.bytesPerSecond ? `${bytes(member.bytesPerSecond)}/s` : '–'}</td>
                <td class="number less">${member.secondsLeft ? duration(member.secondsLeft) : nothing}</td>
              </tr>`,
          )}
        </tbody>
      </table>
    </section>`;
}
