package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/** A client's read of one key. */
public record GetCommand(Key key, RequestOptions options) {}
