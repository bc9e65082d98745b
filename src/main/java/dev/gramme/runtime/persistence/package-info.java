/**
 * Saves and loads what the control plane must remember across a restart: the ring and the members' addresses, the
 * buckets, the access keys, and the disk epochs that reveal a rolled-back disk.
 *
 * <p>For example, the control plane of n1 accepts a new ring. The {@link TopologyWriter} writes it in a thread of its
 * own, so that n1 goes on answering pings while the disk is slow. An event then tells the control plane that the ring
 * is saved, and only then does n1 announce it.
 */
@NullMarked
package dev.gramme.runtime.persistence;

import org.jspecify.annotations.NullMarked;
