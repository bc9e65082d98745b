// Changes of the ring: stage them, see the plan, commit it, and follow its progress.

import { withCommands } from '../advice.js';
import { get, post, Refusal } from '../api.js';
import { coloursOf } from '../colours.js';
import { html, nothing } from '../lib.js';
import { note } from '../notes.js';
import { forms, isWaiting, join } from '../parts/change-forms.js';
import { planned } from '../parts/plan.js';
import { progress } from '../parts/progress.js';

const REFRESH_MILLIS = 1500;
/** A plan is recomputed for each request, so only changes and time are a reason to ask for it. */
const PLAN_MILLIS = 15_000;

export function show(page) {
  let owners;
  let shown;
  let plan;
  let change;
  page.every(REFRESH_MILLIS, async () => {
    const status = await get('v1/cluster/status');
    if (shown?.ring.version !== status.ring.version) ({ owners } = await get('v1/cluster/ring'));
    const state = JSON.stringify([
      status.ring,
      status.staged,
      status.change === null,
      status.members.map(({ id, inRing, liveness }) => [id, inRing, liveness]),
    ]);
    if (status.change) {
      plan = undefined;
    } else if (!plan?.plan || plan.state !== state || Date.now() - plan.atMillis > PLAN_MILLIS) {
      plan = { ...(await planOf(status)), state, atMillis: Date.now() };
    }
    // A small change may begin and end between two answers.
    if (!status.change && (change || status.ring.version > shown?.ring.version)) {
      note(
        'action',
        !change || status.ring.version >= change.to.version
          ? `The change is complete. The ring is now at version ${status.ring.version}.`
          : 'The change was aborted.',
        'good',
      );
    }
    change = status.change?.to ? status.change : undefined;
    shown = status;
    page.show(view(page, status, owners, plan));
  });
}

/** Returns nothing if nothing is staged and no node waits. */
async function planOf({ staged, members, ring }) {
  const isAnyWaiting = members.some((member) => isWaiting(member, ring));
  if (ring.version === 0 || (!staged.length && !isAnyWaiting)) return {};
  try {
    return { plan: await get('v1/cluster/plan?owners=true') };
  } catch (error) {
    if (error instanceof Refusal && error.status === 409) return { refusal: error.message };
    throw error;
  }
}

function view(page, status, owners, plan) {
  if (status.ring.version === 0) return join(page, status);
  if (status.change) return progress(page, status, owners);
  const colours = coloursOf(
    [...(plan.plan?.shares ?? []), ...status.members].map(({ id, zone }) => ({ id, zone })).filter(isFirst),
  );
  return html`<h1>${plan.plan ? 'Review the plan' : 'Change the ring'}</h1>
    ${plan.plan ? planned(page, plan.plan, owners, colours) : nothing}
    ${
      plan.refusal
        ? html`<section class="panel">
            <p id="refusal">${withCommands(plan.refusal)}</p>
            <button
              class="second"
              id="cancel"
              @click=${page.run(() => post('v1/cluster/cancel').then(() => 'Discarded the staged changes.'))}
            >
              Discard staged changes
            </button>
          </section>`
        : nothing
    }
    ${forms(page, status, Boolean(plan.plan))}`;
}

const isFirst = ({ id }, index, all) => all.findIndex((other) => other.id === id) === index;
