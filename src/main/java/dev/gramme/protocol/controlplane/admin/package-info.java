/**
 * The requests of operators to a node, over REST or with the command line.
 *
 * <ul>
 *   <li><b>Changes of the ring.</b> Joins, leaves, removals, replacements and weights are staged first ({@code
 *       ClusterCommand}, checked by {@code ChangeValidator}). {@code RingPlanner} then shows what all staged changes
 *       would do together: the shares of each member, how much data moves, and what it costs in safety. A commit names
 *       the plan that was shown, and is refused if the same plan would not be made now. {@code controlplane.transition}
 *       carries it out.
 *   <li><b>The state of the cluster.</b> {@code ClusterSnapshot} lists the members, their liveness and their problems.
 *   <li><b>Who may ask.</b> {@code KeyAgreement} finds out whether a majority of the members has the same access keys
 *       as this node, so that a revoked key can do none of this.
 * </ul>
 *
 * <p>Any node serves all of these. Errors name the cause and the remedy.
 *
 * <p>For example, n4 starts and stages its own join. An operator asks n1 for the plan, which shows the partitions that
 * n4 would gain, and the plan's id. Meanwhile a colleague stages the leave of n3 at n2, and gossip brings that to n1.
 * The commit at n1 is now refused, because the staged changes make a plan with another id. The operator reviews the new
 * plan and commits that one.
 */
@NullMarked
package dev.gramme.protocol.controlplane.admin;

import org.jspecify.annotations.NullMarked;
