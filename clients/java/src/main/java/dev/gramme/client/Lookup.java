package dev.gramme.client;

import java.util.Optional;

/**
 * The result of a read, whether or not it has found a value.
 *
 * @param unconfirmed whether the node could not reach the key's owners. A missing key may then exist, and a value may
 *     be outdated or, if it is a document, incomplete
 */
public record Lookup<T>(Optional<Stored<T>> stored, boolean unconfirmed) {
    public Optional<T> value() {
        return stored.map(Stored::value);
    }
}
