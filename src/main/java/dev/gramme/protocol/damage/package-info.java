/**
 * Decides when a node gives up a partition's file that is not plainly corrupt.
 *
 * <p><b>Read errors.</b> An I/O error says nothing about the bytes on the disk. Shared storage may fail on all nodes at
 * once and recover a moment later, whereas a bad sector never recovers, and one node can't tell the two apart. So the
 * store keeps the file and retries. {@link BadSectorRepair} sets it aside only when each other owner, as a
 * {@link ReplicaWitness}, has read its own complete replica. The partition is then rebuilt as after any loss.
 *
 * <p>For example, n1 can't read its file of partition 7. Ten seconds later the error is still there, so n1 asks the
 * other owners. Both n2 and n3 read all of their replicas and say yes, and n1 sets its file aside. Had n2 failed to
 * read too, it would have said no, and both would have kept their files.
 *
 * <p><b>Guarantee.</b> Read errors never cost more than one replica of a partition at a time, and never the only one.
 * An owner refuses to vouch from its first error until it is rebuilt, so two owners can't rely on each other. Without
 * witnesses the file stays, and reads of its unreadable parts fail until the disk recovers or an operator steps in.
 *
 * <p><b>Older versions.</b> {@link OlderVersion} decides about a file that has lost its latest commits.
 */
@NullMarked
package dev.gramme.protocol.damage;

import org.jspecify.annotations.NullMarked;
