/**
 * Nodes with one broken rule each, to check the checkers. {@link Mutant} lists them, with the
 * scenario that reveals the fault and the checker that must notice it.
 *
 * <table>
 * <caption>Mutants by what they break</caption>
 * <tr><th>class</th><th>rules that its mutants break</th></tr>
 * <tr><td>{@link RequestMutants}</td><td>requests and answers mean what they say</td></tr>
 * <tr><td>{@link RecoveryMutants}</td><td>requests succeed whenever enough nodes can serve them</td></tr>
 * <tr><td>{@link ReplicaMutants}</td><td>replicas merge whole states, and hints reach their
 *     owners</td></tr>
 * <tr><td>{@link DiskMutants}</td><td>acknowledged data is on the disk, and a node knows what it
 *     may have lost</td></tr>
 * <tr><td>{@link AntiEntropyMutants}</td><td>exchanges find every difference</td></tr>
 * <tr><td>{@link PurgeMutants}</td><td>tombstones stay until no older copy can return</td></tr>
 * <tr><td>{@link ExpiryMutants}</td><td>values expire on time</td></tr>
 * <tr><td>{@link RestoreMutants}</td><td>a restored backup undoes no later delete</td></tr>
 * <tr><td>{@link RingChangeMutants}</td><td>members change the ring in phases</td></tr>
 * <tr><td>{@link ListingMutants}</td><td>listings show the keys that have a value</td></tr>
 * <tr><td>{@link BulkDeleteMutants}</td><td>background deletes remove nothing that was written
 *     later</td></tr>
 * <tr><td>{@link DocumentMutants}</td><td>documents merge, and puts replace what their clients
 *     have read</td></tr>
 * <tr><td>{@link BackgroundMutants}</td><td>background work waits for clients, but not for
 *     ever</td></tr>
 * </table>
 *
 * <p>Only some rules of the purge protocol ({@code tombstone.model.Rule}) have a mutant here. Without the others a
 * purge goes wrong too rarely for a simulation to notice, so only the model breaks them.
 */
@NullMarked
package dev.gramme.sim.mutants;

import org.jspecify.annotations.NullMarked;
