/**
 * A model of the purge protocol that {@link dev.gramme.protocol.tombstone.TombstonePurge} implements, and the argument
 * for why it is correct. The test checks the model against many seeds.
 *
 * <h2>The danger</h2>
 *
 * <p>A tombstone keeps a deleted value from returning: a replica that has it discards older copies of the value. A
 * replica that has forgotten the tombstone takes an older copy for a new write. Such copies may be at an owner that
 * missed the delete, among any member's hints, in the memory of a request (even an answered one that still waits for a
 * replica), in a message that is delayed or arrives twice, or on a disk that is put back to an earlier time. Time
 * bounds none of them. It bounds only a client's retry, for which the production code waits until a tombstone has a
 * certain age.
 *
 * <h2>Fences</h2>
 *
 * <p>Each member has a <em>current fence</em> for the partition. A request carries the fence under which it began; a
 * read, the lowest fence among the answers that it uses. An owner's <em>purged fence</em> is that of
 * the last purge it carried out. A member's <em>promised fence</em> is on its disk before any other member hears of it.
 * It says: apart from what this node holds as an owner, nothing here is older. Hints are delivered under the promised
 * fence.
 *
 * <h2>A round</h2>
 *
 * <p>A round has a fence that no other round has, higher than the current fence of every owner.
 *
 * <ol>
 *   <li>All owners report, with digests, the keys of which they hold only tombstones or expired values. The keys that
 *       all owners hold in the same state are the candidates.
 *   <li>Only then all members are asked to adopt the round's fence. A member promises it when all its requests with
 *       lower fences are over and it keeps no hint of the partition. A member with a higher fence refuses, which ends
 *       the round.
 *   <li>When all have promised, the owners are told to purge. In one log entry, each forgets the candidates whose
 *       digest is still the confirmed one, and takes the round's fence as its purged fence.
 * </ol>
 *
 * <h2>What nodes refuse</h2>
 *
 * <p>An owner merges nothing below its purged fence. A fallback stores and coordinates nothing below its promised
 * fence. The sender treats a refusal like silence and asks another node. A read counts no answer below a purged fence
 * that it has heard of.
 *
 * <h2>Why no deleted value returns</h2>
 *
 * <p>Suppose that an owner forgets a candidate in round <i>g</i>. When the first member adopted fence <i>g</i>, all
 * owners held the tombstone, and an owner's state only grows until it purges.
 *
 * <ul>
 *   <li>A request that began under <i>g</i> gets its data from owners, from clients, or from hints and other answers.
 *       Owners have the tombstone, or have purged and no longer have the old copy. Hints and answers with lower fences
 *       pass these on to the request.
 *   <li>A request that began before <i>g</i> is over everywhere. Its leftovers, in queues and late messages, carry
 *       fences below <i>g</i>. Owners that have purged refuse them. So do fallbacks that have promised, so they can't
 *       become hints that are delivered under <i>g</i>. An owner that has not purged still has the tombstone, and
 *       recognises the copy as old.
 * </ul>
 *
 * <h2>Why no write is lost</h2>
 *
 * <p>An owner refuses only writes of requests that are over. Such a request did not count this owner, and every owner
 * received its write or had a hint, which was delivered before its keeper promised. An owner forgets only keys that
 * have not changed: a key that was written again has another digest.
 *
 * <h2>Failures during a round</h2>
 *
 * <p>Each confirmation states a fact that stays true. So a round may stop anywhere, be repeated, have two leaders, or
 * be carried out by some owners only. The others then hold tombstones that these owners lack; repair brings them back,
 * and a later round purges them. A member that is down blocks rounds and nothing else, which costs space, not safety.
 *
 * <h2>Disks that lose data</h2>
 *
 * <p>No owner purges before all members have promised. So a node that hears of a purged fence above its own promise has
 * lost data: its disk is new, or was put back. It sets aside what it holds, and all other owners fill it again before
 * it counts. It must not promise before it hears of the purge. So the request for a promise names the highest purged
 * fence, and an owner promises only in the boot in which it confirmed.
 *
 * <h2>What the model leaves out</h2>
 *
 * <ul>
 *   <li>Changes of the ring. A round ends when one begins, and a node that gains a partition first asks all owners for
 *       their purged fences. Known nodes outside the ring take part in rounds like members that own nothing.
 *   <li>Logs that lose their end in a crash.
 *   <li>Conflict policies, and retries with idempotency keys.
 *   <li>The time that a round takes.
 * </ul>
 *
 * <p>{@link Rule} lists the rules that the argument needs. Without any of them, some seed of
 * the model violates a guarantee. Two facts are not shown in this way and rest on the argument alone: that all owners
 * must confirm (the model's requests reach all owners anyway, unless their coordinator dies), and that hints are
 * delivered under the promised fence.
 */
@NullMarked
package dev.gramme.protocol.tombstone.model;

import org.jspecify.annotations.NullMarked;
