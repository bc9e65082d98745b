package dev.gramme.model.access;

import dev.gramme.model.version.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request to change the {@link AccessKeyTable}. Any node can apply it, and the other members learn of it
 * when they merge their tables.
 */
public sealed interface AccessKeyChange {
    /** @param hash the SHA-256 of its secret; null if the key is for a certificate */
    record Add(Grant grant, @Nullable Bytes hash, String forSigning) implements AccessKeyChange {}

    record Remove(String name) implements AccessKeyChange {}

    /**
     * Give a key another secret.
     *
     * @param hash the SHA-256 of the new secret
     * @param keepMillis how long the former secrets stay valid
     */
    record Rotate(String name, Bytes hash, long keepMillis, String forSigning) implements AccessKeyChange {}

    /**
     * Take a key from a file on this node's disk. This is the only way to the first key. Several nodes may get the same
     * file, and may find it again at each start.
     *
     * @param areMembersLost whether the operator says that most members are gone permanently. Then the key replaces all
     *     others with the {@code admin} permission, because nobody can tell which of them were removed
     */
    record Install(AccessKey key, boolean areMembersLost) implements AccessKeyChange {}
}
