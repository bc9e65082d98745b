/**
 * Decides whether a node is <em>ready</em>, so that a load balancer sends it requests, and an orchestrator goes on to
 * restart the next node.
 *
 * <p>There is one rule about other nodes, and it looks at results instead of causes ({@link QuorumRule}): a node that
 * can't complete its quorums is unready while it knows of members that can. It can't ask them, because whatever keeps
 * it from a quorum also keeps it from their answers. So it counts the members that run <em>apart</em> from it, which
 * show signs of life but don't work with it ({@link MemberContact}). A wrong key, another ring and a firewall all look
 * alike in that count. It follows that:
 *
 * <ul>
 *   <li>A node that completes its quorums is never made unready by others, unless it is a wiped founder that a
 *       running member of its former cluster recognises.
 *   <li>A peer's death makes nobody unready, because the dead show no signs of life. Neither does a complete network
 *       partition, which looks the same.
 *   <li>Of two sides that refuse each other, only the smaller one gives way, and only if it is a single node or has
 *       not served since its start.
 * </ul>
 *
 * <p>{@link Readiness} adds the waits after a start: for hints and the other members ({@link StartupWait}), and for the
 * node's own data ({@link RebuildWait}). Only one wait has no limit, that of a node which lacks data while another
 * member has its own, and serves.
 */
@NullMarked
package dev.gramme.protocol.readiness;

import org.jspecify.annotations.NullMarked;
