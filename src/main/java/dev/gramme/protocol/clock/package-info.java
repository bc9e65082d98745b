/**
 * Decides what time it is, so that a minority of wrong clocks expires no data.
 *
 * <p>A node uses its machine's clock while that is within 100 ms of the members' median, and otherwise the median, as
 * in Gusella and Zatti 1989. Between two comparisons it keeps time by its monotonic clock, so it follows a jump only
 * once a majority has made it too. It corrects a time only as far as the answers prove it wrong, so network delays move
 * none back and forth. It never sets the machine's clock.
 *
 * <p>For example, the clock of n3 jumps a day ahead. The node goes on by its monotonic clock, and asks n1 and n2 for
 * the time. They are a majority and agree, so n3 keeps their time, expires nothing early, and reports that its clock is
 * wrong. Had all three clocks been set a day ahead, all nodes would have followed them.
 *
 * <p>{@link dev.gramme.protocol.clock.ClockWatch} collects the readings, and {@code ClockVote} applies the first rule
 * that fits:
 *
 * <ol>
 *   <li>The answers determine the median to two seconds: that is the time. A clock that was never set abstains.
 *   <li>This node or one that has answered still keeps a time on which a majority agreed: that time continues. This
 *       covers a node that is cut off, a ring of two, and a restart in a site that is cut off.
 *   <li>A majority has answered but disagrees: values expire by the time that a majority has reached, and new times to
 *       live count from the time that a majority has not passed. Of two clocks, these are the earlier and the later.
 *   <li>Ten seconds after its start, a node that reaches only a minority does the same with the earliest and the latest
 *       of those clocks.
 * </ol>
 *
 * <p>Until one of them has applied, the node's time is {@linkplain dev.gramme.model.version.Now.Trust unconfirmed}.
 */
@NullMarked
package dev.gramme.protocol.clock;

import org.jspecify.annotations.NullMarked;
