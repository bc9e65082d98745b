package dev.gramme.protocol.replica;

import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.report.MetricEvent;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Keeps unordered writes from being dropped. An <em>unordered write</em> is a plain write to a strong bucket, taken by
 * a member that had not heard that the bucket is strong. The key's first proposer adopts it if it finds it, and
 * otherwise it loses against what the owners have agreed on. A node at which it meets a proposed state saves a copy in
 * {@link #BUCKET}. It does so even if that state adopts the write, because the proposal may yet lose against a rival.
 *
 * <p>A member that was down while the bucket was emptied returns with deleted values. These are not copied, because
 * each proposal carries the key's {@linkplain Register#preConsensusHistory pre-consensus history}. Times could not tell
 * the two apart: a cut-off member may have acknowledged a write long before the bucket became strong.
 *
 * <p>A copy's name is chosen to lie in the partition of the original. So it can be written in the same log entry, as
 * hints for the other owners, and needs neither a read nor a delivery of its own. All nodes make the same copy of a
 * version, so duplicates merge.
 */
public final class UnorderedWrites {

    public static final String BUCKET = "gramme.lost-and-found";

    /** The metadata of a copy with the path of the original: bucket, key and any sort key, each percent-encoded. */
    public static final String ORIGIN = "stray-key";

    /** The metadata that marks the empty copy of a delete. */
    public static final String DELETED = "stray-delete";

    /** The dot of all copies. The original dot would make its actor think that it has lost a write to the copy. */
    private static final Dot COPY = new Dot(1, 1);

    private UnorderedWrites() {}

    /**
     * Returns the mutations that save the unordered writes among {@code inputs}, for the log entry of {@code result}.
     *
     * @param inputs the states that {@code result} merges or replaces
     */
    public static List<Mutation> save(
            NodeId self, Mutation.SetState result, List<VersionSet> inputs, ClusterState cluster, Effects out) {
        if (!Register.isProposed(result.state())) {
            return List.of();
        }
        List<Mutation> copies = new ArrayList<>();
        for (VersionSet input : inputs) {
            for (Version unordered : Register.isProposed(input) ? List.<Version>of() : input.siblings()) {
                if (isWorthSaving(unordered, result, cluster)) {
                    out.count(MetricEvent.STRAY_WRITE_SAVED);
                    copies.addAll(writeCopy(self, unordered, result, cluster));
                }
            }
        }
        return copies;
    }

    /** False for a version that was replaced before the first proposal, and for a stub, whose value has expired. */
    private static boolean isWorthSaving(Version plain, Mutation.SetState result, ClusterState cluster) {
        if (Register.of(result.state()).preConsensusHistory().covers(plain.dot())) {
            return false;
        }
        return plain.content().tombstone()
                ? isOverruledDelete(plain, result, cluster)
                : !plain.content().isStub();
    }

    private static boolean isOverruledDelete(Version unordered, Mutation.SetState result, ClusterState cluster) {
        // A plain tombstone has lost against an agreed value. It is an unordered delete only if it was written after
        // the bucket became strong. That excludes the deletes that emptied the bucket beforehand, and the placeholder
        // that carries a promise for an unwritten key, whose time is 0.
        return !result.state().values().isEmpty()
                && unordered.time() > cluster.bucket(result.key().bucket()).timeOf(BucketProperty.POLICY);
    }

    private static List<Mutation> writeCopy(
            NodeId self, Version unordered, Mutation.SetState result, ClusterState cluster) {
        int partition = result.partition();
        Key key = keyOfCopy(result.key(), unordered.dot(), cluster.view().ring());
        VersionSet copy =
                Register.alone(new Version(COPY, unordered.time(), contentOfCopy(result.key(), unordered.content())));
        Topology topology = cluster.view().topology();
        List<Mutation> copies = new ArrayList<>();
        for (NodeId owner : topology.owners(partition)) {
            if (!owner.equals(self)) {
                copies.add(new Mutation.SetHint(partition, key, owner, copy));
            }
        }
        // This node is the only owner in one of the rings. If a ring change ends with that ring, the owners of the
        // other one drop the partition, and the copy with it. So this node stores the copy too.
        if (topology.quorums(partition).contains(List.of(self))) {
            copies.add(new Mutation.SetState(partition, key, copy));
        }
        return copies;
    }

    /** Tries names until one lies in the original's partition, which takes Q hashes on average. */
    public static Key keyOfCopy(Key original, Dot dot, Ring ring) {
        String stem = original.bucket() + ":" + HexFormat.of().toHexDigits(dot.actor()) + "-" + dot.counter() + "-";
        for (int attempt = 0; ; attempt++) {
            Key key = Key.of(BUCKET, stem + attempt);
            if (ring.partitionOf(key) == ring.partitionOf(original)) {
                return key;
            }
        }
    }

    private static Content contentOfCopy(Key original, Content unordered) {
        SortedMap<String, String> metadata = new TreeMap<>(unordered.metadata());
        String sort = original.isRecord() ? "/" + percentEncoded(original.sort()) : "";
        metadata.put(ORIGIN, original.bucket() + "/" + percentEncoded(original.name()) + sort);
        if (unordered.tombstone()) {
            metadata.put(DELETED, "true");
            return new Content(/* tombstone= */ false, Bytes.EMPTY, "application/octet-stream", metadata, Bytes.EMPTY);
        }
        return new Content(
                /* tombstone= */ false,
                unordered.value(),
                unordered.contentType(),
                metadata,
                Bytes.EMPTY,
                unordered.expiresMillis());
    }

    private static String percentEncoded(Bytes name) {
        StringBuilder text = new StringBuilder();
        for (byte each : name.array()) {
            if (each > 0 && (Character.isLetterOrDigit(each) || each == '-' || each == '_')) {
                text.append((char) each);
            } else {
                text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        return text.toString();
    }

    /**
     * Merges two states for a hint. An unordered write stays in place of a proposed state, because the hint may be its
     * only copy, whereas a majority of the owners has whatever was agreed on.
     */
    static VersionSet mergeHints(VersionSet one, VersionSet other) {
        if (Register.isProposed(one) && hasPlainWrite(other)) {
            return other;
        }
        return Register.isProposed(other) && hasPlainWrite(one) ? one : one.mergeAndRemember(other);
    }

    /** A delete counts too, but not the placeholder of an unwritten key. */
    private static boolean hasPlainWrite(VersionSet state) {
        return !Register.isProposed(state)
                && state.siblings().stream().anyMatch(version -> !version.dot().equals(Register.NEVER_WRITTEN));
    }
}
