/**
 * The claim: the algorithm that decides which nodes own which partitions, by weight and zone.
 *
 * <p>{@link Claim} guarantees the following, the earlier rules before the later ones. A
 * <em>place</em> is one replica of one partition.
 *
 * <ol>
 *   <li><b>Distinct nodes and zones.</b> The owners of a partition are min(N, members) different nodes. They are spread
 *       over all zones, as evenly as the sizes of the zones allow.
 *   <li><b>Shares by weight.</b> The places of each node follow its weight, to within one place, as far as rule 1
 *       allows. A zone with few nodes may have to take more than its weight: with three zones and N = 3, each zone
 *       holds every partition once, however small it is.
 *   <li><b>Fewest moves.</b> Of all placements with these shares, the claim picks one that moves the fewest places from
 *       the previous ring. Without zones, that is exactly what the nodes gain. With zones it can be more, if a place
 *       can't go directly from the node that gives it to the node that gains one.
 *   <li><b>Balanced order.</b> Each node is the first owner for its share of the partitions that it owns, to within
 *       one, then the second owner, and so on.
 *   <li><b>Varied partners.</b> When a node dies, many others take over its work. This is a preference, not a
 *       guarantee.
 * </ol>
 *
 * <p>For example, with Q = 8 and N = 3, the nodes n1, n2 and n3 of one zone each own all 8 partitions. When n4 joins
 * with the same weight, each node is due 6 of the 24 places. So n4 takes 2 places from each of the others, in 6
 * different partitions, and nothing else moves.
 *
 * <p>A minimum-cost flow finds the placement of rules 1 to 3, and another flow the order of rule 4. A solution always
 * exists: fractions of places could satisfy the rules (see {@link Quota} and {@link PreferenceOrder}), and a flow
 * network that has a fractional solution has one in whole numbers.
 */
@NullMarked
package dev.gramme.model.ring.claim;

import org.jspecify.annotations.NullMarked;
