package dev.gramme.runtime.beans;

import java.util.List;

/**
 * The CDI event, for the audit log, of a ring change that this node has committed by itself. With {@code --follow},
 * nodes join and leave automatically to match a wanted number of nodes.
 *
 * @param source {@code --follow} with its value, or "eviction" if a member is evicted or rejoins
 * @param plan the id of the committed set of changes; empty if a change was withdrawn
 * @param changes such as "join gramme-3"
 */
public record FollowedChange(String source, String plan, List<String> changes) {}
