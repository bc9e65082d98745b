package dev.gramme.protocol.index;

/**
 * How far the {@linkplain Pass passes} of one data loop are.
 *
 * @param pagesDone by all passes since the node started. If it stops rising while passes are running, the node tells
 *     operators that they are stuck. So it includes the passes that have ended, and never falls
 */
public record PassProgress(int running, long pagesDone) {}
