/**
 * Purges tombstones once no older copy of their keys can come back. A purge never lets a deleted value return and never
 * loses an acknowledged write, despite crashes and lost or delayed messages. The exceptions are listed at the end.
 *
 * <h2>An example</h2>
 *
 * <p>n1, n2 and n3 own a key. A client writes "milk", and deletes it a little later. A day passes.
 *
 * <ol>
 *   <li>n1, the first owner, sends all members the tombstone's digest. n2 and n3 confirm that they hold the same.
 *   <li>n1 chooses fence 7. The owners promise it, and then n4, once it has delivered its hints of the partition.
 *   <li>The owners forget the key, and record 7 as their purged fence.
 *   <li>A delayed copy of the put of "milk" reaches n2, which has no tombstone left to defeat it. But the message
 *       carries fence 6, so n2 refuses it.
 * </ol>
 *
 * <p>The script {@code src/test/resources/scripts/purge.txt} shows such a run message by message.
 *
 * <h2>The problem</h2>
 *
 * <p>A replica that has forgotten a tombstone mistakes an older copy for a new write, and the deleted value is back.
 * Older copies survive in five places:
 *
 * <ul>
 *   <li>at an owner that missed the delete;
 *   <li>among the hints of any node;
 *   <li>in memory, in a request that is still running;
 *   <li>in a message that is delayed or delivered twice;
 *   <li>on a disk that is restored to an earlier state.
 * </ul>
 *
 * <p>Time bounds none of them, so no grace period is safe by itself. It bounds only a client's retry of an older write;
 * for that reason alone, tombstones are kept for a day ({@code --collect-after}). The Dynamo paper (DeCandia et al.
 * 2007) has no deletes, so this protocol is Gramme's own.
 *
 * <h2>Fences</h2>
 *
 * <p>A <em>fence</em> is a fencing token that grows with each purge of a partition
 * ({@link dev.gramme.protocol.core.PurgeFences}). It says how old data may be:
 *
 * <ul>
 *   <li>A node's <em>current fence</em> goes with every request that it begins. A read, and the repair after it,
 *       carries the lowest fence among the answers that it used.
 *   <li>An owner's <em>purged fence</em> is that of the last purge it carried out. The owner merges nothing with a
 *       lower fence. A read ignores answers that are older than a purge it has heard of.
 *   <li>A node's <em>promised fence</em> says: apart from what this node holds as an owner, nothing here is older. It
 *       is on the node's disk before any other node hears of it. The node delivers its hints under this fence and
 *       accepts no hint with a lower one.
 * </ul>
 *
 * <h2>A purge round</h2>
 *
 * <p>The first owner of a partition leads its {@linkplain PurgeRound rounds}, while every member
 * is up and the ring does not change:
 *
 * <ol>
 *   <li><b>Confirm.</b> The leader names keys that hold only old tombstones or long expired values. Every owner
 *       confirms those that it holds durably in the same state. All other members must answer too.
 *   <li><b>Promise.</b> The leader chooses a fence higher than any it has heard of. First all owners, then all other
 *       members adopt it as their current fence. Each promises it once its requests with lower fences are over and it
 *       keeps no hint of the partition, nor any data of it unless it is an owner.
 *   <li><b>Purge.</b> Each owner forgets the confirmed keys that have not changed since, and raises its purged fence,
 *       in one log entry.
 * </ol>
 *
 * <p>After step 2 everything that began before the round is over. Its leftovers carry a lower fence: owners that have
 * purged refuse them, and owners that have not purged still hold the tombstone. Each step relies on facts that stay
 * true, so a round may stop anywhere and be repeated. The tests' package {@code tombstone.model} has the full argument
 * and checks a model of the protocol against many seeds.
 *
 * <p>Four details go beyond that model:
 *
 * <ul>
 *   <li>Owners promise before other members do, and a fallback refuses by its promised fence, not by its current one.
 *       So no fallback refuses the request of an owner that has yet to adopt the fence. The model's fallbacks do the
 *       same, but its leader asks all members at once. That includes the order used here, so nothing comes back; it
 *       does not show that owners are never refused.
 *   <li>A node that does not own the partition adopts every higher fence that it hears of, without being asked: a fence
 *       exists only after all owners have confirmed. The model's nodes wait until they are asked, so this rests on the
 *       argument and on the simulator.
 *   <li>An owner forwards commands under the highest fence that it has heard of, even if it can't adopt that fence
 *       ({@link dev.gramme.protocol.core.PurgeFences#forwardingFence}). A state that such a command brings along keeps
 *       its own fence, and so does whatever the owner coordinates itself. Fallbacks may refuse those, so such an owner
 *       prefers to forward its puts while another owner is down. It promises no lower fence, because a purge under
 *       that one would not outdate the commands that it has forwarded.
 *   <li>A round does not wait for a write that follows a read, such as a renewal or a change of a document. If the
 *       write's coordinator holds or has replaced every version that was read, the read adds nothing, and takes the
 *       coordinator's fence. Otherwise it keeps its own, and may be refused.
 * </ul>
 *
 * <h2>A node that has lost data</h2>
 *
 * <p>Owners purge only what every member has promised. If a node hears of a purge that it never promised, its disk is
 * new or was restored to an earlier state, or the node was not a member then. So it may hold older copies of purged
 * keys. A member first asks the owners ({@link PurgeWitnesses}), and keeps its data unless they confirm the purge.
 * Otherwise, in one log entry, the node
 *
 * <ul>
 *   <li>quarantines all that it holds of the partition, whether it owns it or not;
 *   <li>drops the hints that may be older than the purge. A member keeps those that it took in this boot under that
 *       fence or a higher one, or made from its clients' writes alone;
 *   <li>promises the fence, and takes it as its purged fence if it owns the partition.
 * </ul>
 *
 * <p>An owner's partition is then {@linkplain dev.gramme.protocol.core.replica.IncompletePartitions incomplete} until
 * it has been compared with all other owners. Where there are too many hints for one log entry, the first of them are
 * dropped by entries of their own.
 *
 * <p>The quarantine includes what the node has written since it started, because a new version may contain the old copy
 * on which it was built, as a document's does. That loses no write which a sound node has acknowledged too. Suppose
 * that n1 runs on a snapshot, and coordinates a put under its old fence:
 *
 * <ul>
 *   <li>An owner that has purged refuses the version, and so does a fallback, which has promised the newer fence. n1
 *       then forwards the client's command, and another node makes a version from its own data.
 *   <li>An owner that has promised but not purged accepts the version and keeps it. It still has the tombstones.
 *   <li>A joining node has promised an owner's fence. n1 tells it none before it has heard from another owner, nor
 *       while it knows of a missed purge, and then tells it the highest that it has heard of.
 *   <li>If a second owner has missed the purge, both keep their data.
 *   <li>A fallback that has missed the purge would accept the version, and later drop it. So an owner that has not
 *       heard from another since its start lets a fallback coordinate while the others are down, and that hint stays.
 * </ul>
 *
 * <p>From hearing of a missed purge until it has settled it, a node coordinates no write outside strong buckets.
 *
 * <p>An owner may also lose a partition's file after a promise, and miss the purge. It then has neither the tombstones
 * nor their fence. So while it rebuilds the partition, it refuses writes and hints from below its promise, and takes
 * over the purged fence of the owners that it rebuilds from.
 *
 * <p>A crash can bring dropped hints back. So a node promises nothing for a partition until every drop of a hint is on
 * its disk.
 *
 * <h2>Changes of the ring, and nodes that take no part</h2>
 *
 * <ul>
 *   <li>A joining node, and a member that gains a partition, asks all owners for their fences before it reports itself
 *       prepared ({@link FenceDiscovery}). Owners answer when they know the same ring change; from then on they purge
 *       nothing until it is over. The node adopts the highest purged fence. It never adopts a promised fence as a
 *       purged one: a round that was given up leaves promises that other nodes have not made, and reported as a purge,
 *       it would make them quarantine their data.
 *   <li>A known node outside the ring, which has left or waits to join, may still keep hints. It promises like a member
 *       that owns nothing ({@code PurgeRoundNodes}). A node refuses a round whose leader does not know the same nodes.
 *       A non-member that is down blocks all rounds until the cluster forgets it, an hour after it went down.
 *   <li>A member with {@code --collect-after=0} takes no part, so nothing is purged anywhere. It says so to the leader,
 *       which logs it once and asks again after a minute, or after the time between two passes if that is shorter.
 * </ul>
 *
 * <h2>Backups</h2>
 *
 * <p>The pages of a backup carry fences like any answer, and a restore is accepted or refused by them like any write.
 * An operator can override that, to bring deleted data back or to restore the backup of another cluster, whose fences
 * mean nothing here.
 *
 * <p>An <em>internal</em> round purges nothing that a client wrote, so no backup can undo it. Each member keeps track
 * of which of its promises were for such rounds ({@link dev.gramme.protocol.core.PurgeFences#restoreFence}).
 *
 * <p>A fence begins with a time, and no purge up to it has removed anything written later
 * ({@link dev.gramme.model.version.PurgeFence}). So a backup to which all members contributed counts as if it
 * carried the fence of its own time, less a margin for clock skew. Nothing else here relies on clocks. If one clock is
 * behind another by more than the margin, a delete made after the backup can seem to be older than it, and the backup
 * can then bring back what was deleted.
 *
 * <h2>What is not covered</h2>
 *
 * <p>Each of these is an entry of {@code docs/internals/rare-cases.md}.
 *
 * <ul>
 *   <li><b>A missed purge without witnesses</b> (lost copies). If two owners go back to before a purge, or one of only
 *       two while the other restarts, they keep their data, including values that were deleted since. So do a sole
 *       owner that has forgotten a purge, and the nodes that ask it.
 *   <li><b>A write on two disks that have both missed the purge</b> (lost copies). If at most one of them is an
 *       owner's, the write survives only in the hint of a fallback that has coordinated it, has mixed no older data
 *       into it, and has not restarted since.
 *   <li><b>A write on one disk that has missed the purge</b> (a single copy) is quarantined or dropped likewise.
 *   <li><b>Data of a removed node</b> (forced removal). A node that was removed by force, or cut off during its
 *       removal, gives up the states and hints of the partitions that were purged without it.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.tombstone;

import org.jspecify.annotations.NullMarked;
