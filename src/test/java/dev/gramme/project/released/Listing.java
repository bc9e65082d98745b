package dev.gramme.project.released;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketQuorum;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.IndexCheckRequest;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.bucket.TimeOrder;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.ring.ClusterIdentity;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.ResentWrites;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.protocol.codec.AccessKeyCodec;
import dev.gramme.protocol.controlplane.rollback.SavedDiskEpochs;
import dev.gramme.protocol.controlplane.transition.PersistedTopology;
import dev.gramme.protocol.controlplane.transition.PersistedTopologyCodec;
import dev.gramme.protocol.erasure.Watermark;
import dev.gramme.protocol.hints.Hints;
import dev.gramme.protocol.replica.ReplicaStore;
import dev.gramme.storage.NodeStorage;
import dev.gramme.storage.settings.StorageSettings;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Lists everything in a data directory, one line for each thing. Each released version made the lists of its fixtures
 * with a version of this class ({@code make.sh} beside the fixtures). A line mentions a feature only if it is used,
 * so the lists of releases without that feature stay valid. The script compiles it without the tests' libraries.
 */
public final class Listing {
    private static final int PAGE_BYTES = 4_096;
    private static final int SHOWN_BYTES = 80;

    private Listing() {}

    /** Lists the directory {@code arguments[0]} of the node {@code arguments[1]}. */
    public static void main(String[] arguments) {
        try (NodeStorage storage = open(Path.of(arguments[0]), arguments[1])) {
            of(storage).forEach(System.out::println);
        }
    }

    static NodeStorage open(Path directory, String node) {
        return NodeStorage.open(settings(directory, node));
    }

    static StorageSettings settings(Path directory, String node) {
        return StorageSettings.defaults(
                directory, new NodeId(node), Release.CLUSTER, Release.PARTITIONS, Release.REPLICAS, 1);
    }

    static List<String> of(NodeStorage storage) {
        List<String> lines = new ArrayList<>();
        ring(lines, Objects.requireNonNull(storage.loadTopology()));
        if (storage.isVersionHeld()) {
            lines.add("version held");
        }
        if (storage.erasure().load() instanceof byte[] saved) {
            Watermark watermark = Watermark.decode(saved);
            lines.add("erased before=" + watermark.millis() + " round=" + watermark.roundMillis() + " started="
                    + watermark.startedMillis() + " inherited=" + watermark.isInherited());
        }
        buckets(lines, buckets(storage));
        accessKeys(lines, storage.loadAccessKeys(() -> {}));
        if (storage.loadEpochs() instanceof byte[] epochs) {
            // Version 0.6 saved no formats, and listed none. The conversion gives its members format 16.
            SavedDiskEpochs.decode(epochs).formats().forEach((id, format) -> {
                if (format > 16) {
                    lines.add("format of " + id + ": " + format);
                }
            });
        }
        for (int partition = 0; partition < Release.PARTITIONS; partition++) {
            lines.add("partition " + partition + " collected=" + storage.store().purgedFence(partition) + " promised="
                    + storage.store().promisedFence(partition));
            records(lines, storage.store(), partition);
            if (storage.incompletePartitions().isDamaged(partition)) {
                lines.add("damaged partition " + partition);
            }
            for (Key entry : storage.outboxStore().list(partition, null, Integer.MAX_VALUE)) {
                VersionSet pending =
                        Objects.requireNonNull(storage.outboxStore().read(partition, entry));
                lines.add("pending update " + record(entry, pending));
            }
        }
        hints(lines, storage.hints());
        return lines;
    }

    private static void records(List<String> lines, ReplicaStore store, int partition) {
        Key after = null;
        ReplicaStore.Page page;
        do {
            page = store.scan(partition, after, PAGE_BYTES);
            for (ReplicaStore.Entry entry : page.entries()) {
                lines.add(record(entry.key(), entry.state()));
                after = entry.key();
            }
        } while (!page.complete());
    }

    private static void hints(List<String> lines, Hints hints) {
        hints.counts().forEach((owner, count) -> {
            lines.add("hints for " + owner.name() + ": " + count);
            TreeSet<String> sorted = new TreeSet<>();
            for (int partition = 0; partition < Release.PARTITIONS; partition++) {
                for (Hints.Hint hint : hints.next(owner, partition, Integer.MAX_VALUE, Long.MAX_VALUE)) {
                    sorted.add("for " + owner.name() + " " + record(hint.key(), hint.state()));
                }
            }
            lines.addAll(sorted);
        });
    }

    private static void ring(List<String> lines, byte[] blob) {
        PersistedTopology kept = PersistedTopologyCodec.decode(blob);
        Ring ring = kept.table().settled();
        lines.add("ring " + ring.version() + " lineage=" + Long.toHexString(kept.lineage()) + " replicas="
                + ring.replicas());
        ClusterIdentity identity = kept.identity();
        if (identity.id() != 0) {
            lines.add("cluster " + ClusterIdentity.text(identity.id()) + " past rings=" + identity.pastRings());
        }
        if (!identity.version().allowsPreviousRelease()) {
            lines.add("version " + identity.version());
        }
        ring.members()
                .values()
                .forEach(member -> lines.add("member " + member.id().name() + " zone=" + member.zone() + " weight="
                        + member.weight() + " bridge=" + kept.bridges().get(member.id())));
        if (ring.eviction() instanceof Eviction eviction) {
            lines.add("evicted " + eviction.member().id().name() + " zone="
                    + eviction.member().zone() + " weight="
                    + eviction.member().weight() + " partitions=" + eviction.partitions() + " automatic="
                    + eviction.isAutomatic());
        }
        for (int partition = 0; partition < ring.partitions(); partition++) {
            lines.add("owners of " + partition + ": "
                    + String.join(
                            " ",
                            ring.owners(partition).stream().map(NodeId::name).toList()));
        }
    }

    static List<BucketProperties> buckets(NodeStorage storage) {
        return StoredBuckets.decode(Bytes.of(Objects.requireNonNull(storage.loadBuckets())));
    }

    private static void buckets(List<String> lines, List<BucketProperties> buckets) {
        for (BucketProperties each : buckets) {
            long check = IndexCheckRequest.requestedAt(each);
            lines.add("bucket " + each.bucket() + " " + each.policy() + " r=" + each.r() + " w=" + each.w() + " ttl="
                    + each.ttlSeconds() + " time=" + each.time() + (each.resolvesToLatest() ? " resolve=latest" : "")
                    + (each.hasRecords() ? " records" : "")
                    + (each.isLocal() ? " quorum=local" : "")
                    + (each.quorum() == BucketQuorum.STRICT ? " quorum=strict" : "")
                    + (check == 0 ? "" : " check=" + check));
            if (each.drop() instanceof BucketDrop drop) {
                lines.add("drop of " + each.bucket() + " time=" + drop.time() + " count=" + drop.count() + " "
                        + drop.phase() + " fenced=" + drop.fenced());
            }
            ChangeStream stream = each.stream();
            if (stream != null) {
                lines.add("stream " + stream.id() + " " + stream.kind() + " shards=" + stream.shards());
            }
            each.endedStreams()
                    .forEach(ended -> lines.add("ended stream " + ended.stream().id() + " time=" + ended.time()));
            for (Index index : each.indexes().all()) {
                lines.add("index " + index.name() + " " + index.fields() + " time=" + index.createdTime() + " built="
                        + index.isBuilt() + (index.timeOrder() == TimeOrder.TEXT ? "" : " order=" + index.timeOrder()));
            }
            TableDefinition table = each.table();
            if (table != null) {
                lines.add("table " + table.text() + " deleted=" + table.isDeleted());
            }
        }
    }

    /** Adds the access keys of a directory or a backup. */
    public static void accessKeys(List<String> lines, byte @Nullable [] blob) {
        if (blob != null) {
            AccessKeyTable table = AccessKeyCodec.decode(Bytes.of(blob));
            lines.add("access keys " + context(table.seen()));
            table.keys().values().forEach(key -> lines.add(accessKey(key)));
        }
    }

    private static String accessKey(AccessKey key) {
        Grant grant = key.grant();
        StringBuilder line = new StringBuilder("access key ")
                .append(dot(key.id()) + " " + grant.name() + " "
                        + grant.grants().stream()
                                .map(each -> each.rights() + " in " + each.buckets())
                                .collect(Collectors.joining(" and ")))
                .append(" created=" + key.createdMillis() + " ends=" + grant.endsMillis())
                .append(" limits=" + grant.requestsPerSecond() + "," + grant.bytesPerSecond());
        key.secrets()
                .forEach((dot, secret) -> line.append(" | ")
                        .append(dot(dot) + " hash=" + text(secret.hash()) + " ends=" + secret.endsMillis())
                        .append(grant.signs() ? " signs=" + secret.forSigning() : ""));
        return line.toString();
    }

    /**
     * A key and its state: the context, each sibling, each write that is known to be replaced or resent, the ballots,
     * lock, unsent changes and pre-consensus history of a strong key, and a document as readers see it.
     */
    public static String record(Key key, VersionSet state) {
        StringBuilder line = new StringBuilder(key.bucket())
                .append('/')
                .append(text(key.name()))
                .append(key.isRecord() ? "/" + text(key.sort()) : "")
                .append(' ')
                .append(context(state.context()));
        state.siblings().forEach(sibling -> line.append(" | ").append(version(sibling)));
        for (int i = 0; i < state.replaced().size(); i++) {
            ReplacedWrite gone = state.replaced().get(i);
            line.append(" | replaced ")
                    .append(dot(gone.dot()))
                    .append('@')
                    .append(gone.time())
                    .append(" key=")
                    .append(Long.toHexString(gone.keyHash()));
        }
        for (ResentWrites.Entry resent : state.replaced().resent().entries()) {
            ReplacedWrite write = resent.write();
            line.append(" | resent " + dot(write.dot()) + "@" + write.time())
                    .append(" key=" + Long.toHexString(write.keyHash()) + " replaced=" + resent.isReplaced());
        }
        Register register = state.register();
        if (register != null) {
            line.append(" | accepted=" + ballot(register.accepted()) + " promised=" + ballot(register.promised()))
                    .append(" requests=" + text(register.requests()));
            KeyLock lock = register.lock();
            if (lock != null) {
                line.append(" | locked " + dot(lock.dot()) + " by " + text(lock.transaction()))
                        .append(" attempt=" + dot(lock.attempt()));
            }
            if (!register.changes().isEmpty()) {
                line.append(" | changes=" + text(register.changes()));
            }
            if (register.hasPreConsensusHistory()) {
                line.append(" | plain past=" + context(register.preConsensusHistory()));
            }
        }
        if (state.values().stream().anyMatch(value -> value.content().isOfDocument())) {
            Bytes json = json(state);
            VersionSet converted = new VersionSet(
                    state.context(),
                    List.of(new Version(
                            state.siblings().getFirst().dot(),
                            0,
                            DocumentState.of(state).content())));
            if (!json(converted).equals(json)) {
                throw new AssertionError("In today's stored form, " + json.text() + " becomes "
                        + json(converted).text());
            }
            line.append(" | document " + new String(json.array(), StandardCharsets.UTF_8))
                    .append(" hides " + DocumentState.of(state).conflicts());
        }
        return line.toString();
    }

    private static Bytes json(VersionSet document) {
        return DocumentState.resolve(document, ConflictPolicy.MERGE)
                .values()
                .getFirst()
                .content()
                .value();
    }

    private static String ballot(Ballot ballot) {
        return ballot.time() + ":" + Long.toHexString(ballot.actor()) + ":" + ballot.step();
    }

    private static String context(CausalContext context) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < context.size(); i++) {
            text.append(i == 0 ? "" : ",").append(dot(new Dot(context.actor(i), context.counter(i))));
        }
        return text.toString();
    }

    private static String dot(Dot dot) {
        return Long.toHexString(dot.actor()) + ":" + dot.counter();
    }

    private static String version(Version version) {
        Content content = version.content();
        return dot(version.dot()) + "@" + version.time() + (version.contiguous() ? " contiguous" : "")
                + (content.tombstone()
                        ? " deleted"
                        : " value=" + text(content.value()) + " type=" + content.contentType() + " meta="
                                + content.metadata())
                + documentFormat(content)
                + " key=" + text(content.idempotencyKey())
                + (content.expiresMillis() == 0 ? "" : " expires=" + content.expiresMillis());
    }

    /** The releases before 1.0 listed no formats. */
    private static String documentFormat(Content content) {
        int format = content.isOfDocument() && !content.value().isEmpty()
                ? content.value().array()[0]
                : 0;
        return format >= 3 ? " format=" + format : "";
    }

    /** Escapes the bytes, so that different ones look different. A long text is shown as its size and hash. */
    static String text(Bytes bytes) {
        return bytes.size() <= SHOWN_BYTES
                ? URLEncoder.encode(new String(bytes.array(), StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1)
                : bytes.size() + " bytes of hash " + Integer.toHexString(bytes.hashCode());
    }
}
