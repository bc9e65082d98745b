/**
 * Keeps a data plane working while other threads read from the disk, so that a request waits only for its own key.
 *
 * <p>{@link ParkedEvents} holds back an event until {@link KeyLoads} has brought its keys into the cache. The event
 * then reads the store as usual, so a key that was evicted meanwhile only costs time. {@link PlaneReads} hands out the
 * reads of whole pages, and decides whether their results still count.
 *
 * <p>For example, a get of {@code cart} arrives, and the key is only on the disk. The get is parked while another
 * thread reads the key. A put of {@code cart} arrives next, and is parked behind it, whereas a get of a cached key is
 * answered at once. When the read ends, the get resumes, and then the put.
 */
@NullMarked
package dev.gramme.protocol.dataplane.reads;

import org.jspecify.annotations.NullMarked;
