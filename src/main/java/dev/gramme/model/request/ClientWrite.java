package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/** A client's request that writes to W replicas. */
public sealed interface ClientWrite permits PutCommand, SharedChange, Renewal {
    Key key();

    RequestOptions options();
}
