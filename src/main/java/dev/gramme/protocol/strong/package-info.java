/**
 * Strong buckets: linearizable keys. Each write replaces exactly the one before it, so conditions hold, and each read
 * returns the latest write. A key is unavailable without a majority of its owners. The Dynamo paper has no such keys.
 *
 * <p>{@code StrongKeyMachine} computes what requests do to a key, and the owners agree on the result as follows: {@code
 * Round} proposes, {@code Acceptor} votes, and {@code StrongRead} reads. {@code LocalProposer} is the entry point for
 * the coordinator. The tests' package {@code strong.model} shows that none of the rules can be left out.
 *
 * <p>For example, n1, n2 and n3 own a seat, and Alice books it if it is free:
 *
 * <ol>
 *   <li>n1 promises its own ballot 1, and asks the others to do the same. n2 does, which makes a majority.
 *   <li>Their latest state says "free". So n1 accepts "Alice" itself, and asks the others to accept it. When n2 has
 *       done so, n1 answers Alice.
 *   <li>n1 crashes before n3 has heard anything, and Bob's booking goes to n3, which prepares ballot 2. Its majority
 *       includes n2, whose promise comes with "Alice". So Bob's condition fails.
 * </ol>
 *
 * <p>The script {@code src/test/resources/scripts/strong-write-with-rival.txt} shows two competing proposers, message
 * by message.
 *
 * <h2>One register for each key</h2>
 *
 * <p>The protocol is CASPaxos (Rystsov 2018). An owner that carries out a write is its <em>proposer</em>. It asks all
 * owners to promise a {@linkplain dev.gramme.model.version.Ballot ballot}, and to return what they accepted last. Once
 * a majority has promised, it computes the new state from the one with the highest ballot, and asks them to accept
 * that. Once a majority has accepted, the write is committed. Owners fsync their votes before they send them.
 *
 * <p>Any owner may propose, but all nodes send the writes of a key to its first owner that is up. Writes that wait
 * there share the next round. A proposer whose own state still shows its last ballot needs no new promise: it asks the
 * owners to accept the next step of the same ballot (Lamport 2001, section 3). So most writes take one round. A ballot
 * names the proposer's actor, which changes whenever a node may have forgotten something, and so no step is taken
 * twice. A proposer whose disk is much slower than the others' resigns, and its commands go to the next owner.
 *
 * <p>A node may forward a command as an <em>offer</em>, which has an end. The sender may then turn to another owner, so
 * from that time on the receiver hands the command back rather than compete for the key.
 *
 * <p>A read goes to any owner, which compares states without changing them. If a majority of the owners, including
 * itself, holds the same state, and has promised nothing higher, that is the answer. Otherwise the read goes to the
 * proposer, as a write that changes nothing. A listing compares a whole page of states in this way.
 *
 * <p>The state remembers its {@linkplain RecentRequests recent requests}, including those that it has refused. So a
 * request that two owners carry out, or that a client repeats, has one result. The data that a request has returned,
 * such as the old item of a DynamoDB write, is its <em>answer</em>.
 *
 * <p>A busy key remembers a request for 15 seconds, but deadlines are longer and processes pause. So a write carries
 * its date, and a proposer applies it only if the key can't have forgotten a duplicate since then.
 *
 * <p>A {@linkplain dev.gramme.protocol.transaction transaction} may lock a key. The lock is part of the accepted state.
 * Writes that meet it wait at the proposer, and the key does not remember that they did. So a write that still waits
 * at its deadline is indeterminate. A locked value neither expires nor is purged.
 *
 * <h2>Large states</h2>
 *
 * <p>A promise or a lock changes only a few bytes of a state that may have megabytes. So an Accept and a log entry
 * carry a {@linkplain dev.gramme.protocol.message.StateDelta delta}, and a repeated Accept only names its state. An
 * owner rebuilds the whole state and checks its digest before it votes, so the rules above are unchanged. An owner that
 * lacks the base gets the whole state: from the round, or from {@link LaggingOwners} if that is decided already.
 *
 * <h2>States from outside a round</h2>
 *
 * <p>The {@linkplain dev.gramme.model.version.Register ballots} are part of a key's state. Exchanges and transfers
 * merge such states like all others: the value that was accepted at the higher ballot stays, and so does the higher
 * promise. Such a state is not a vote: if its ballot is below a promise, no read treats it as decided.
 *
 * <p>A backup is not such a state, because its ballots may come from another cluster. A restore is a command like any
 * write, and {@link RestoredVersions} decides it.
 *
 * <h2>Members that have missed a change of the bucket</h2>
 *
 * <p>A member may not have heard that a bucket has become strong. The others refuse its plain writes, and one that it
 * stores alone is an {@linkplain dev.gramme.protocol.replica.UnorderedWrites unordered write}. A member may also have
 * missed the beginning of a <em>history</em>, the change stream with every write to a bucket. {@link HistoryLeases}
 * keep it from proposing writes that the stream would lack. The first proposer that finds an unordered write
 * <em>adopts</em> it: it proposes that value, so that the owners agree on it.
 *
 * <h2>Lost disks</h2>
 *
 * <p>An owner whose partition is incomplete does not vote. It becomes complete by comparing the partition with all
 * other owners, and that brings back all its votes that count, for three reasons:
 *
 * <ul>
 *   <li>Only owners propose and coordinate reads.
 *   <li>They vote themselves before they ask others.
 *   <li>They count no majority without their own vote on their disk, nor after their actor has changed.
 * </ul>
 *
 * <h2>Purges</h2>
 *
 * <p>Deletes are purged like all tombstones, when all owners hold the same state and have promised nothing higher. The
 * fence of a purge begins with a time that is later than the ballots of the purged keys. That time is the
 * <em>floor</em> of the partition: an owner promises and accepts no earlier ballot. So a late message brings nothing
 * back, and a new value beats a tombstone that another owner still holds. A proposer whose ballot has fallen below the
 * floor prepares a higher one without a pause.
 *
 * <h2>Changes of the ring</h2>
 *
 * <p>A node that knows of a change needs a majority of the old owners and a majority of the new ones, and only old
 * owners propose. Partitions are copied when no request is left that asks the old owners alone. A new owner takes the
 * values and promises of the owner whose place it takes, so every majority of the new owners has what a majority of the
 * old ones had. If the set of owners shrinks, each of the new owners takes the values and promises of all remaining
 * old ones. Half of the old owners include one of every majority, so the other half may be removed by force.
 *
 * <p>An owner that leaves remains the proposer until the change is locked, so a withdrawn change causes no rivalry.
 * If no owner stays, the key may lack a proposer while the members end the change one after the other. The node that
 * forwards a command then retries it for a short time.
 *
 * <p>A new owner votes before it has the partition, because the old majority knows what it lacks. If its partition is
 * incomplete, its vote counts only until the asking node reads from the new owners: from then on other nodes may ask
 * the new owners alone. It may also have lost votes with its disk, so it copies from all old owners, among which the
 * proposers are. An owner votes only for a node that it knows as an owner too, and that knows its newest ring.
 *
 * <p>An owner may lose its data so late in a change that other nodes have ended it, and the new owners have decided
 * writes alone. The old owners lack those writes. So it stays incomplete until the change has ended for it too, and is
 * then filled by the new owners.
 *
 * <h2>What is not covered</h2>
 *
 * <ul>
 *   <li>A disk that is rolled back while no member that could tell is reachable (see {@code controlplane.rollback}).
 *       The node has then forgotten votes without knowing it.
 *   <li>A duplicate of a write to a busy key that is delayed for longer than the key remembers before it has a date, or
 *       in a suspended machine whose monotonic clock stands still.
 *   <li>Two owners of a key that lose their data at the same time or during one change of the ring.
 *   <li>The forced removal of more than half of a key's owners.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.strong;

import org.jspecify.annotations.NullMarked;
