// The forms that stage a change of the ring.

import { post } from '../api.js';
import { agrees } from '../dialog.js';
import { html } from '../lib.js';

const STAGED = 'Staged the change. Review the plan, then commit it.';

/** Whether the node could join. One that was removed stays known for a while, although it is dead. */
export const isWaiting = ({ id, inRing, liveness }, ring) => !inRing && id !== ring.evicted && liveness !== 'down';

export function forms(page, { members, ring }, hasPlan) {
  const inRing = members.filter((member) => member.inRing);
  const others = members.filter((member) => isWaiting(member, ring));
  const dead = members.filter((member) => (member.inRing || member.id === ring.evicted) && member.liveness === 'down');
  const wanted = page.query.get('node');
  const choice = (label, name, id, nodes) =>
    html`<label
      >${label}
      <select id=${id} name=${name}>
        ${nodes.map((member) => html`<option ?selected=${member.id === wanted}>${member.id}</option>`)}
      </select></label
    >`;
  const usual = [
    add(inRing),
    leave(page, inRing, choice),
    weight(page, inRing, choice),
    zone(page, inRing, choice),
    replicas(page, ring),
  ];
  const replacement = replace(page, dead, inRing, others, choice);
  const eviction = dead.length === 1 && !ring.evicted ? [evict(page, dead, choice)] : [];
  // An operator with a dead node looks for what helps.
  const all = dead.length ? [replacement, ...eviction, remove(page, dead, choice), ...usual] : [...usual, replacement];
  return html`<h2 class="gap">${hasPlan ? 'Add to the plan' : 'Stage a change'}</h2>
    <div class="columns">${all}</div>`;
}

const stage = (page, action, body) =>
  page.run(async (event) => {
    await post(`v1/cluster/${action}`, body(event.target.elements));
    window.scrollTo({ top: 0 });
    return STAGED;
  });

const add = (inRing) =>
  html`<section class="panel fields">
    <h2>Add a node</h2>
    <p class="quiet">Start it with the address of a member. It then appears in the plan.</p>
    <pre>gramme server --seeds ${inRing.find((member) => member.liveness === 'up')?.bridge ?? 'HOST:7800'} …</pre>
  </section>`;

const leave = (page, inRing, choice) =>
  html`<form class="panel" id="leave" @submit=${stage(page, 'leave', ({ node }) => ({ node: node.value }))}>
    <h2>Decommission a node</h2>
    <p class="quiet">It hands off its partitions, and then you can stop it.</p>
    ${choice('Node', 'node', 'leave-node', inRing)}<button>Stage</button>
  </form>`;

function weight(page, inRing, choice) {
  const body = (fields) => ({ node: fields.node.value, weight: Number(fields.weight.value) });
  return html`<form class="panel" id="weight" @submit=${stage(page, 'weight', body)}>
    <h2>Change a node's weight</h2>
    <p class="quiet">A node with weight 200 owns twice as much data as one with weight 100.</p>
    <div class="row">
      ${choice('Node', 'node', 'weight-node', inRing)}
      <label
        >Weight <input id="new-weight" name="weight" type="number" min="1" max="1000" value="100" required
      /></label>
    </div>
    <button>Stage</button>
  </form>`;
}

function zone(page, inRing, choice) {
  const body = (fields) => ({ node: fields.node.value, zone: fields.zone.value.trim() });
  return html`<form class="panel" id="zone" @submit=${stage(page, 'zone', body)}>
    <h2>Change a node's zone</h2>
    <p class="quiet">The replicas of each key are spread over the zones, such as racks or sites.</p>
    <div class="row">
      ${choice('Node', 'node', 'zone-node', inRing)}
      <label>Zone <input id="new-zone" name="zone" size="12" maxlength="64" required /></label>
    </div>
    <button>Stage</button>
  </form>`;
}

function replicas(page, ring) {
  const body = (fields) => ({ replicas: Number(fields.replicas.value) });
  return html`<form class="panel" id="replica-count" @submit=${stage(page, 'replicas', body)}>
    <h2>Change the number of replicas</h2>
    <p class="quiet">N is now ${ring.replicas}. Use three for each site.</p>
    <label
      >Replicas (N)
      <input id="new-replicas" name="replicas" type="number" min="1" max="16" value=${ring.replicas} required
    /></label>
    <button>Stage</button>
  </form>`;
}

function replace(page, dead, inRing, others, choice) {
  // No member is known to be down, so the operator has to pick one deliberately.
  const anyMember = html`<label
    >Dead node
    <select id="old-node" name="old" required>
      <option value="">None is down</option>
      ${inRing.map(({ id }) => html`<option>${id}</option>`)}
    </select></label
  >`;
  const body = (fields) => ({ old: fields.old.value, new: fields.successor.value });
  return html`<form class="panel" id="replace" @submit=${stage(page, 'replace', body)}>
    <h2>Replace a dead node</h2>
    ${
      others.length
        ? html`<p class="quiet">The new node copies the dead node's partitions from their other replicas.</p>
            <div class="row">
              ${dead.length ? choice('Dead node', 'old', 'old-node', dead) : anyMember}
              ${choice('New node', 'successor', 'successor', others)}
            </div>
            <button>Stage</button>`
        : html`<p class="quiet">
            Start the new node first, as under "Add a node". Then choose the node that it replaces.
          </p>`
    }
  </form>`;
}

const evict = (page, dead, choice) =>
  html`<form class="panel" id="evict" @submit=${stage(page, 'evict', ({ node }) => ({ node: node.value }))}>
    <h2>Evict an absent node</h2>
    <p class="quiet">The others restore its copies. If it returns, it hands over its data and rejoins.</p>
    ${choice('Node', 'node', 'evict-node', dead)}<button>Stage</button>
  </form>`;

function remove(page, dead, choice) {
  const giveUp = page.run(async (event) => {
    const node = event.target.elements.node.value;
    const question = html`Remove <strong>${node}</strong> by force? Any writes that only this node holds will be lost.
      If it is still running, stop it first.`;
    if (!(await agrees(question, 'Remove'))) return undefined;
    await post('v1/cluster/remove', { node, force: true });
    window.scrollTo({ top: 0 });
    return STAGED;
  });
  return html`<form class="panel" id="remove" @submit=${giveUp}>
    <h2>Remove a dead node</h2>
    <p class="quiet">Use this if its machine is permanently lost and you have no replacement.</p>
    ${choice('Node', 'node', 'remove-node', dead)}<button class="danger">Stage</button>
  </form>`;
}

/** For a node that has no cluster yet. */
export function join(page, { standing, problems }) {
  const find = page.run(async (event) => {
    const seeds = event.target.elements.seeds.value.split(',').map((seed) => seed.trim());
    await post('v1/cluster/join', { seeds });
    return 'The node is contacting the cluster.';
  });
  return html`<h1>Join a cluster</h1>
    <form class="panel" id="join" @submit=${find}>
      <p>${standing}.</p>
      ${problems.map((problem) => html`<p class="warn">${problem}</p>`)}
      <label>Bridge address of a member <input id="seeds" name="seeds" placeholder="host:7800" required /></label
      ><button>Join</button>
    </form>`;
}
