/**
 * A model of the protocol for strong keys, whose rules are in the essay of {@code protocol.strong}. It has one key
 * and three owners, one of which a fourth node may replace. Messages get lost, come late and come twice. Nodes crash
 * and lose their disks.
 *
 * <p>{@code Owner} and {@code Coordinator} are the two parts of a node, and {@code Cluster} connects them. {@code
 * History} checks that answers are linearizable, and that each operation has one result. The cluster also checks what
 * any new request would find, so a run need not happen to read from the right owners.
 *
 * <p>{@code SeededRun} takes random steps, {@code AllRuns} visits every state of a tiny cluster, and {@code Story} has
 * runs that are too rare for seeds. Each {@code Rule} has a run that fails without it.
 *
 * <h2>What the model leaves out</h2>
 *
 * <ul>
 *   <li>Expiry, and how long a state remembers requests. Here it does for ever, even through a purge.
 *   <li>Requests that share a round, and refusals of ballots. A refused request simply gets no answer.
 *   <li>The messages of rebuilds, transfers and the first steps of a purge. Each owner's part is one step. A fence does
 *       not wait for older requests, because no guarantee here needs that.
 *
 *   <li>Rival and withdrawn proposals, members that are removed by force, a second change of the ring, and a change
 *       that replaces two owners.
 *   <li>Late gossip. A node with an empty disk adopts the rings that some member has at that moment.
 *   <li>A second lost disk before the first is rebuilt and all members use the same rings.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.strong.model;

import org.jspecify.annotations.NullMarked;
