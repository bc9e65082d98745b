package dev.gramme.protocol.tombstone.model;

import dev.gramme.model.version.VersionSet;
import java.util.SortedMap;

/** The messages between the model's nodes. Each may be lost, arrive twice, or arrive at the very end. */
sealed interface ModelMessage {
    /**
     * Stores a state.
     *
     * @param hintFor the owner to keep it for as a hint; -1 if the receiver is to merge it as an owner
     */
    record Put(int op, int key, VersionSet state, long fence, int hintFor) implements ModelMessage {}

    /** @param purgedFence if an owner refused the state as older than its last purge, that purge; else 0 */
    record PutReply(int op, int key, int hintFor, boolean ok, VersionSet state, long purgedFence)
            implements ModelMessage {}

    record Get(int op, int key) implements ModelMessage {}

    /** @param counts whether it comes from an owner whose replica is complete */
    record GetReply(int op, VersionSet state, long fence, long purgedFence, boolean counts) implements ModelMessage {}

    /** Step 1, to every owner: asks for the keys of which it holds nothing but tombstones, and for its fences. */
    record Ask(int round) implements ModelMessage {}

    /** @param bootId of the owner that confirms */
    record Candidates(int round, SortedMap<Integer, VersionSet> deleted, long fence, long purgedFence, int bootId)
            implements ModelMessage {}

    /**
     * Step 2, to every member: asks it to adopt this fence, and to promise that it keeps nothing older.
     *
     * @param purgedFence the highest of any owner
     * @param bootId to an owner: the boot in which it confirmed
     */
    record Raise(int round, long fence, long purgedFence, int bootId) implements ModelMessage {}

    /** @param fence a fence other than the requested one is a refusal: the node already uses it */
    record Promised(int round, long fence) implements ModelMessage {}

    /** Step 3, to every owner: tells it to forget the keys that have not changed since it confirmed them. */
    record Commit(long fence, SortedMap<Integer, VersionSet> deleted) implements ModelMessage {}

    record Pull() implements ModelMessage {}

    record Pulled(SortedMap<Integer, VersionSet> store, long purgedFence, long promisedFence) implements ModelMessage {}
}
