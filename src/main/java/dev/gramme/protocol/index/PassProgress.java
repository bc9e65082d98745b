package dev.gramme.protocol.index;

/**
 * How far the {@linkplain Pass passes} of one data loop are.
 *
 * @param pagesDone by all passes since the node started
 */
public record PassProgress(int running, long pagesDone) {}
