package dev.gramme.model.request;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.VersionSet;

/**
 * A client's request to renew the expiry of values that it has just read. The versions stay the same, under the same
 * dots; only their expiry moves, and only to a later time. So a renewal needs no owner as coordinator. A write or
 * delete that has replaced a version meanwhile covers its dot, and with it the renewal.
 *
 * @param replicaState the states that the read replicas hold, expired versions included
 * @param fence the states are not older than this fence ({@link dev.gramme.protocol.core.PurgeFences})
 * @param options their time to live is the new one of the values
 */
public record Renewal(Key key, VersionSet replicaState, long fence, RequestOptions options) implements ClientWrite {
    /** Returns a command that stores the result of a read at W nodes, and changes no expiry. */
    public static Renewal replicateOnly(Key key, GetOutcome.Read read, RequestOptions options) {
        return new Renewal(key, read.replicaState(), read.fence(), options.withTtlSeconds(TimeToLive.UNLIMITED));
    }

    /** Whether this may change an expiry, and not only store versions at more nodes. */
    public boolean movesExpiry() {
        return options.ttlSeconds() != TimeToLive.UNLIMITED;
    }
}
