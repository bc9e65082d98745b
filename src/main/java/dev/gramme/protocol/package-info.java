/**
 * Pure state machines. Each takes an event and the current time, and returns effects: messages to send, states to
 * persist, answers to clients. A node composes them into one {@code controlplane} and several of {@code dataplane}. The
 * same code runs in production and in the simulator.
 *
 * <p>They share {@code message} (what nodes say to each other), {@code codec} (its bytes) and {@code core}.
 */
@NullMarked
package dev.gramme.protocol;

import org.jspecify.annotations.NullMarked;
