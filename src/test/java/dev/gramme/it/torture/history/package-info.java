/**
 * Lets the simulator's checkers judge what the clients of real nodes did and saw.
 *
 * <p>Clients record {@link Operation}s. {@link KeyHistory} turns those of
 * one key into the simulator's {@link dev.gramme.sim.history.History}, and {@link Violation}
 * finds the fewest operations that show a finding.
 *
 * <p>The simulator looks into the nodes, and a client of the REST API cannot. It sees neither tombstones nor expired
 * values. So each delete that may have been carried out counts as purged from its beginning, and each value that
 * expires from its earliest expiry: the checkers accept that it is gone, together with all that it had replaced. If
 * such a version has beaten a later write, {@link HiddenVersions} identifies it from the context of a read.
 */
@NullMarked
package dev.gramme.it.torture.history;

import org.jspecify.annotations.NullMarked;
