package dev.gramme.protocol.core;

/**
 * The input of a plane: a request, a message, the result of an earlier {@link Effect}, or the passing of time. A plane
 * handles one event at a time, and accepts only its own sealed subtype, {@code DataEvent} or {@code ControlEvent}.
 */
public interface Event {}
