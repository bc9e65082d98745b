/**
 * Detects that a node's disk has gone back in time, as when a machine is restored from a snapshot. Nothing on such a
 * disk shows it, but the node has forgotten votes, acknowledged writes and the dots that it has used.
 *
 * <h2>Disk epochs and witnesses</h2>
 *
 * <p>A node fsyncs a new {@link dev.gramme.protocol.message.cluster.DiskEpoch} after each start, and once a second
 * while its log grows. It then tells the other members, its <em>witnesses</em>, which save the epoch within a second.
 * An idle cluster makes no epochs and sends nothing. No crash can take back an epoch that a witness knows, so a disk
 * that lacks one was rolled back. The node then takes new actors and marks all its partitions incomplete. That discards
 * nothing, so one witness is enough, however late it answers. An empty disk whose node has made epochs before was
 * wiped, so its partitions are also marked damaged.
 *
 * <p>For example, a snapshot of n1 is taken at epoch 5 of a boot. n1 goes on to epoch 9, which n2 and n3 save. Then
 * n1 is restored from the snapshot, starts, and asks them. The first answer names epoch 9, which n1's disk lacks, so n1
 * takes new actors and rebuilds its partitions from the other owners.
 *
 * <p>Two rules preserve the evidence until it has been used:
 *
 * <ul>
 *   <li>A disk keeps the last epoch of each boot, and a boot counts only its own epochs. So new writes and further
 *       crashes never make up for a lost epoch.
 *   <li>A witness gets a new epoch only after the node has checked the old one, and has saved any rollback that it
 *       found.
 * </ul>
 *
 * <p>A detected rollback begins a generation above that of the lost epoch. Epochs of earlier generations prove nothing
 * any more, so further witnesses of the same rollback cause no second rebuild. If the snapshot is restored again, it
 * lacks the new generation.
 *
 * <h2>Until the check has ended</h2>
 *
 * <p>A node that has started does not vote, count for strict reads or send partitions to new owners until all members
 * that are not known to be down have answered. It needs at least one answer, and waits a second for the rest. It does
 * not need a majority of the ring, because two owners can serve their keys while most other members are down.
 *
 * <p>Sloppy writes can't wait. After a crash they get new actors anyway. After a clean shutdown the node writes as a
 * provisional actor, and resumes its old one once every member has saved an epoch of this boot. Any one of them can
 * then tell a later boot that the old actor's counter has moved on. A new actor at every start would be simpler, but
 * each restart would lengthen the context of every key that is written afterwards.
 *
 * <p>A witness that has restarted may be on a snapshot itself. So the old actor is resumed only if a witness has kept
 * running since this disk last saw it; otherwise it is renewed. A node that stops during the check renews it too,
 * because its next boot would find such a witness. A node without other members advances its counter by the clock.
 *
 * <p>The members forget the epochs of a node that drops out of the ring, as when its join is superseded. Its rollback
 * then goes unnoticed. It receives its partitions anew if it joins again, but it must not resume its actor.
 */
@NullMarked
package dev.gramme.protocol.controlplane.rollback;

import org.jspecify.annotations.NullMarked;
