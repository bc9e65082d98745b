/**
 * The messages between nodes, as sealed records ({@link Message}).
 *
 * <p>Each message travels one way; a reply carries the id of its request. A message may be lost, duplicated, delayed or
 * reordered, and every handler must cope with that. The package {@code codec} encodes them.
 *
 * <p>For example, a client sends a put with W = 2 to n4, and n1, n2 and n3 own the key. n4 forwards it to n1 as a
 * {@link Message.CoordinatePut}. n1 stores the new state, and sends it to n2 and n3 in a {@link Message.ReplicaPut}.
 * With its own write and the {@link Message.ReplicaPutReply} of n2, it has its quorum, and answers n4 with a
 * {@link Message.CoordinatePutReply}.
 *
 * <p>All messages are in this one package, because their interface is sealed. So are the values with which they
 * describe data, such as {@link KeyDigest} and {@link StateDelta}. Those for members and rings are in {@code cluster}.
 */
@NullMarked
package dev.gramme.protocol.message;

import org.jspecify.annotations.NullMarked;
