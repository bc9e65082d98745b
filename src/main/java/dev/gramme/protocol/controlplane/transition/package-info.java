/**
 * How the members of a cluster agree on a change of the ring without a leader.
 *
 * <p>An operator commits a change at any member. That member makes a {@link dev.gramme.model.ring.Proposal} of it, the
 * next ring, and gossip carries it to the others. Each member publishes its progress with the proposal, as a
 * {@link dev.gramme.model.ring.Phase}, and enters a phase only when all members that the proposal needs have published
 * the phase before. This is three-phase commit (Skeen 1981) without a coordinator. A transition may wait for a member
 * that is down; reads and writes never wait for a transition.
 *
 * <p>For example, an operator commits the join of n4 at n1, and n4 is to take n3's place in a partition of n1, n2 and
 * n3. Each node that hears of the proposal writes to both sets of owners, and publishes PREPARED. Once all four have,
 * n4 copies the partition from n3. All become RECEIVED and then LOCKED, switch their reads to n1, n2 and n4, and
 * publish READY. Once all are READY, the new ring is settled, and writes no longer go to n3.
 *
 * <pre>
 * phase of a member  entered when                                       its writes need W of   its reads ask
 * -                  no change is known                                 the old owners         the old owners
 *                      write both, read old:
 * PREPARED           it has answered every write that it began          the old owners, and    the old owners
 *                    under the old ring alone                           W of the new
 * RECEIVED           all are PREPARED, and it has stored every          both                   the old owners
 *                    partition that it gains
 * LOCKED             all are RECEIVED                                   both                   the old owners
 *                      write both, read new:
 * READY              all are LOCKED, and it has answered every read     both                   the new owners
 *                    that it began at the old owners
 * -                  all are READY: the new ring is settled             the new owners         the new owners
 * </pre>
 *
 * <p><b>No acknowledged write becomes unreadable.</b> Two members are never more than one phase apart, and the owners
 * that are read in one phase are written in the phases before and after it. A joining node takes the place of one
 * former owner and first copies everything that this owner held. So if any W owners had a write before, the W owners in
 * the same places have it afterwards, for any R and W. If places disappear, all new owners first copy from all
 * remaining old ones.
 *
 * <p><b>Members never read from two rival proposals.</b> Two operators may commit different changes of the same ring,
 * perhaps on both sides of a network partition. The higher proposal wins, and members leave the lower one for it. Until
 * it is LOCKED, a member may leave at any time, because the old owners have received every write. A LOCKED member
 * leaves only when another member that the proposal needs has published a higher one. Now suppose that some member
 * reads from the new owners of proposal P. It has seen all members that P needs LOCKED. None of them leaves P any more,
 * because the first to leave would need another one that left before it. A rival needs members of the same old ring, so
 * its members are never all LOCKED, and nobody reads from its owners.
 *
 * <p><b>A crash undoes nothing that others rely on.</b> A member publishes only what is on its disk, and its data
 * planes use a proposal only once it is there. Otherwise a crash could bring back the proposal before, whose new owners
 * lack what was written meanwhile.
 *
 * <p><b>A member on a snapshot</b> of its disk may have forgotten its lock. So a node that has started proposes nothing
 * until it has heard from another member. If a rival arises anyway, LOCKED members follow it, and READY ones do once
 * two have left. If all others are READY, the member returns to their proposal as one with an empty disk would.
 *
 * <p><b>A member that is permanently gone</b> is excluded by an operator ({@code remove --force}, {@code replace}),
 * even from a transition that is LOCKED. Exclusions only grow, and they are part of the proposal's id. A phase counts
 * only under exactly the same id, so all members that complete a transition agree on the members that they did not wait
 * for.
 *
 * <p><b>A node with an empty disk</b> uses no ring until a member sends one. Only a member that the transition needs
 * can bring such a node into the middle of it. The node then holds on to the proposal as if it were LOCKED, because it
 * may have been before its disk was wiped.
 *
 * <p><b>Rings of one cluster have one lineage.</b> They descend from one first ring, and each has members in common
 * with the one before. A ring of another lineage is refused whatever its version, and so is the catalogue that comes
 * with it. So two clusters with the same name stay apart when they meet, and both report it.
 *
 * <p>The parts: {@code TransitionRules} decides which step a member may take, and {@code RingTransition} takes it.
 * {@code RingAdoption} decides whether the ring of another member replaces this node's.
 * {@code TopologyWriteTracker} tracks what is on the disk. {@code RingBootstrap} brings a node
 * without a ring to one. {@code StagedChanges} holds what operators have asked for and not yet
 * committed. {@code RingStatus}, {@code TransitionBlockers}, {@code TransferRefusals} and {@code TransferProgress}
 * explain the state to operators. {@link dev.gramme.protocol.controlplane.RingAgreement} connects them with the rest of
 * the control plane.
 */
@NullMarked
package dev.gramme.protocol.controlplane.transition;

import org.jspecify.annotations.NullMarked;
