/**
 * Lets a cluster follow one number, the size of its StatefulSet, without an operator process.
 *
 * <p>Nodes are named like pods, and those whose ordinal is below the size are <i>wanted</i>. Two pure functions of a
 * {@code Situation} make all decisions. {@code ResizeRules} creates the first ring, and commits the joins, leaves and
 * changes of zones that an operator would. It never removes a member by force, because a pod's absence does not prove
 * that its disk is lost. {@code StopRules} says when a node that has received SIGTERM may stop.
 *
 * <p>N follows too, if the nodes name one. {@code UnwantedJoins} withdraws a change that adds surplus pods.
 *
 * <p>For example, an operator scales the set from 4 to 3, and Kubernetes sends SIGTERM to gramme-3, which keeps
 * running. Once the size has been stable for a while, the lowest member, gramme-0, polls the others. All are up and
 * read the size 3, so it commits the leave of gramme-3. That pod stops when it has left the ring and handed off its
 * data, and the members have confirmed the new ring.
 *
 * <p>The commits are ordinary ring changes. A wrong or stale size can therefore move data needlessly, but can't lose
 * any.
 *
 * <p>Gossip is too slow to keep two owners from stopping at the same moment. So {@code SizeFollower} polls the other
 * nodes before each decision, and the question says whether its sender wants to stop. Of two nodes that both want to,
 * each needs the other's answer, so the lower one learns of the higher one unless it has decided already, and then its
 * answer says so. This is mutual exclusion after Ricart and Agrawala (1981), with ordinals as priorities. A cluster
 * that matches its size sends no polls.
 */
@NullMarked
package dev.gramme.protocol.controlplane.follow;

import org.jspecify.annotations.NullMarked;
