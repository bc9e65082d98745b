package dev.gramme.tools.rest;

/**
 * A member of the ring, with a URL at which {@link RingMembers} has found it.
 *
 * @param isUp whether the node at {@code --url} considers it up
 */
public record MemberAddress(String id, String url, boolean isUp) {}
