// The plan for a change of the ring: before, after, and what moves.

import { withCommands } from '../advice.js';
import { post } from '../api.js';
import { swatch } from '../colours.js';
import { agrees } from '../dialog.js';
import { bytes, count, number } from '../format.js';
import { html, nothing } from '../lib.js';
import { ring } from '../ring.js';

export function planned(page, plan, owners, colours) {
  const commit = page.run(async () => {
    const deletion =
      plan.to.replicas < plan.from.replicas
        ? `Each key keeps only ${count(plan.to.replicas, 'replica')}; the others are deleted.`
        : nothing;
    const question = html`Move <strong>${count(plan.moves, 'partition replica')}</strong>, about
      ${bytes(plan.bytesToMove)}? ${deletion} The cluster keeps serving requests.`;
    if (!(await agrees(question, 'Commit'))) return undefined;
    await post('v1/cluster/commit', { plan: plan.plan });
    return 'The change has started.';
  });
  const cancel = page.run(() => post('v1/cluster/cancel').then(() => 'Discarded the staged changes.'));
  const isOnlyJoin = plan.changes.every((change) => change.change === 'join');
  return html`<section class="panel" id="plan">
      <ul class="plain changes">
        ${plan.changes.map((change) => html`<li><strong>${inWords(change)}</strong></li>`)}
      </ul>
      ${plan.warnings.map((warning) => html`<p class="warn">${withCommands(warning)}</p>`)}
      <div class="columns rings">
        ${picture(
          ring(owners, colours, { label: 'The current ring', words: ['now', `ring ${plan.from.version}`] }),
          'Current owners.',
        )}
        ${picture(
          ring(plan.owners, colours, {
            label: 'The ring after the change',
            words: ['after', `ring ${plan.to.version}`],
          }),
          'Owners after the change.',
        )}
        ${picture(
          ring(plan.owners, colours, {
            label: 'The replicas that move',
            without: owners,
            words: [number(plan.moves), plan.moves === 1 ? 'replica moves' : 'replicas move'],
          }),
          html`Replicas that move, coloured by their new owner: about
          ${bytes(plan.bytesToMove)}${plan.moves === plan.leastMoves ? ', the minimum' : nothing}.`,
        )}
      </div>
      <div class="row buttons">
        <button id="commit" @click=${commit}>Commit this plan</button>
        ${isOnlyJoin ? nothing : html`<button class="second" id="cancel" @click=${cancel}>Discard</button>`}
      </div>
    </section>
    <section class="panel">
      <table id="shares">
        <thead>
          <tr>
            <th>Node</th>
            <th class="less">Zone</th>
            <th class="number less">Weight</th>
            <th class="number">Partitions now</th>
            <th class="number">After</th>
            <th class="number">Receives</th>
          </tr>
        </thead>
        <tbody>
          ${plan.shares.map(
            (share) =>
              html`<tr>
                <td>${swatch(colours.get(share.id))}<strong>${share.id}</strong></td>
                <td class="less">${share.zone}</td>
                <td class="number less">${number(share.weight)}</td>
                <td class="number">${number(share.before)}</td>
                <td class="number">${number(share.after)}</td>
                <td class="number">
                  ${share.gains ? html`${number(share.gains)}<small>${bytes(share.bytesToReceive)}</small>` : '–'}
                </td>
              </tr>`,
          )}
        </tbody>
      </table>
    </section>`;
}

const picture = (image, caption) =>
  html`<figure>
    ${image}
    <figcaption class="quiet">${caption}</figcaption>
  </figure>`;

function inWords({ change, node, weight, successor, zone, replicas }) {
  switch (change) {
    case 'join':
      return `${node} joins`;
    case 'leave':
      return `${node} leaves`;
    case 'replace':
      return `${successor} replaces ${node}`;
    case 'evict':
      return `${node} is evicted`;
    case 'remove':
      return `${node} is removed by force`;
    case 'zone':
      return `${node} moves to zone ${zone}`;
    case 'replicas':
      return `Each key gets ${count(replicas, 'replica')}`;
    default:
      return `${node} changes its weight to ${weight}`;
  }
}
