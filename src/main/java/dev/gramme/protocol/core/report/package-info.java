/**
 * The counters and reports by which state machines tell operators what they have done. They leave a plane as effects,
 * so the state machines need no metrics library and no logger.
 *
 * <p>For example, n1 gives up a purge because n3 does not answer. Its {@link PurgeReport} names n3, so the operator can
 * see which member holds the tombstones back. A {@link MetricEvent} becomes a counter in production, and shows in the
 * simulator that a rare path was taken.
 */
@NullMarked
package dev.gramme.protocol.core.report;

import org.jspecify.annotations.NullMarked;
