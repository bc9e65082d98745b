package dev.gramme.protocol.erasure;

/**
 * The step that a node is to work on.
 *
 * @param attempt differs each time that this node joins a round
 * @param beganMillis the round erases what was deleted before this time
 * @param spreadMillis the time over which the rewrites of files are spread
 */
public record ErasureTask(long attempt, long beganMillis, ErasureStep step, long spreadMillis) {}
