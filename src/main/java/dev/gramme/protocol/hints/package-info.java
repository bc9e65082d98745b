/**
 * Hinted handoff: when an owner is down, a fallback keeps its writes as hints and delivers them once the owner is back
 * (DeCandia et al. 2007, 4.6).
 *
 * <p>For example, n1, n2 and n3 own a key, and n3 is down. n1 coordinates a put, and sends the state for n3 to n4,
 * which stores it as a hint for n3. A second put replaces that hint. When n4 sees n3 up again, it sends the state, and
 * drops the hint once n3 has acknowledged it. The script {@code src/test/resources/scripts/hinted-handoff.txt} shows
 * this message by message.
 *
 * <p><b>Hints.</b> A hint is the whole state of one key, stored apart from the node's own data. If the node owns the
 * key too, the hint is only a pointer: "send this owner what I hold".
 *
 * <p><b>Delivery.</b> {@link HintDelivery} sends hints as ordinary replica writes, which are merged
 * and so may arrive twice. A node drops a hint only when the owner has stored the state durably, and only if the hint
 * has not changed in the meantime.
 *
 * <p><b>Limits.</b> {@link HintLimits} limits the size and the age of the hints for each owner. Beyond
 * a limit, {@link HintExpiry} passes the hints on to all the other owners and drops them. The absent
 * owner then receives these writes by anti-entropy, which runs soon after it is back. Until then there is one replica
 * fewer than the acknowledgement counted: a write with W = N while an owner was down is at N - 1 nodes.
 *
 * <p><b>Actors.</b> A fallback that has created versions of a key, delivered them and dropped the hints no longer holds
 * all versions that its hint actor ever created for that key. So it continues as a new hint actor (see the description
 * of {@code version}).
 *
 * <p><b>Changes of the ring.</b> A node that takes an owner's place may have copied a key before a hint reached that
 * owner. So {@link HintReassignment} sends the delivered hint on to the new node. A hint for a node
 * that owns the partition by neither ring goes to all nodes that do.
 *
 * <p>Hints do not survive the loss of the disk that holds them. The {@code antientropy} package finds what an owner
 * still lacks.
 */
@NullMarked
package dev.gramme.protocol.hints;

import org.jspecify.annotations.NullMarked;
