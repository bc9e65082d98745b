package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/**
 * A client's request that writes to W replicas: a put, delete or patch ({@link PutCommand}), a batch of patches of one
 * document ({@link SharedChange}), or an extension of the expiry ({@link Renewal}).
 */
public sealed interface ClientWrite permits PutCommand, SharedChange, Renewal {
    Key key();

    RequestOptions options();
}
