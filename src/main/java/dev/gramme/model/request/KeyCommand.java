package dev.gramme.model.request;

import dev.gramme.model.ring.Key;

/** A command that a node can forward to the coordinator of its key: any put, or the get of a strong key. */
public sealed interface KeyCommand permits PutCommand, GetCommand {
    Key key();

    RequestOptions options();

    KeyCommand withOptions(RequestOptions other);
}
