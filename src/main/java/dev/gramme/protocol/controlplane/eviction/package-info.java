/**
 * Evicts a member that stays down, and lets an evicted member rejoin, without an operator.
 *
 * <p>An eviction is a forced removal whose ring remembers the member ({@link dev.gramme.model.ring.Eviction}). Purges
 * wait meanwhile, so the member can hand off all that it holds when it returns. A wrong decision here therefore moves
 * data needlessly, but loses none. The limits that safety does depend on apply to operators too, and are checked with
 * the plan. Dynamo leaves all such changes to operators (DeCandia et al. 2007, 4.8.1); Ceph and CockroachDB do not.
 *
 * <p>For example, n4 of four members has been down for the period of {@code --evict-after}. The lowest running member,
 * n1, polls all members of the next ring. They have all found n4 down for that long, so n1 proposes the ring without
 * it, and its partitions are copied to new owners. Later n4 returns, hands off its data and stays up for the same
 * period. Then n1 polls again, and proposes that n4 rejoin.
 *
 * <p>Because of the poll, one side of a network partition can't evict a member of the other, unless that member is
 * alone there. Any member withdraws an eviction whose member returns in time, and an automatic one that can't finish.
 * While all members are up, nothing is sent.
 */
@NullMarked
package dev.gramme.protocol.controlplane.eviction;

import org.jspecify.annotations.NullMarked;
