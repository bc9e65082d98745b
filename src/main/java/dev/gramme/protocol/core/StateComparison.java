package dev.gramme.protocol.core;

import dev.gramme.model.ring.Key;
import java.util.List;

/**
 * How the states of this node compare with those that another node offers.
 *
 * @param keys keys that this node does not hold in the offered state
 * @param pendingTokens writes to wait for: they hold the other offered states and are not durable yet
 */
public record StateComparison(List<Key> keys, List<Long> pendingTokens) {}
