package dev.gramme.protocol.core;

/**
 * An action that a plane returns instead of performing it, such as sending a message, writing to the log or answering a
 * client. The runtime, or the simulator, carries out the effects of an event in order, before the plane's next event.
 * Results come back as {@link Event}s, and an answer repeats the {@code request} number of the event that asked.
 *
 * <p>Each plane has its own sealed subtype, {@code DataEffect} or {@code ControlEffect}.
 */
public interface Effect {}
