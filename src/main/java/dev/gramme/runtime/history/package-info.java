/**
 * Keeps the last hour of a cluster in memory, for the console: each node's load, and restarts, ring changes and the
 * doctor's findings.
 *
 * <p>Each node samples itself every ten seconds. The minutes before a crash matter most, so it also copies the samples
 * of two neighbours, reports them while their node is away, and returns them after its restart. A node's memory and
 * traffic for this do not grow with the cluster. Reports are merged by time and id, so they may be lost or repeated.
 */
@NullMarked
package dev.gramme.runtime.history;

import org.jspecify.annotations.NullMarked;
