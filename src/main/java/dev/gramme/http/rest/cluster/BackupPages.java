package dev.gramme.http.rest.cluster;

import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.http.rest.ConcurrencyLimit;
import dev.gramme.http.rest.RequestOptionsParser;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.BundledAnswer;
import dev.gramme.protocol.backup.KeyFilter;
import dev.gramme.protocol.backup.LeafRanges;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses and answers the requests for backup pages, for {@link BackupResource}. A request names a partition, and the
 * {@code part} of it to read ({@link BackupSection}): by default the states, or for example the leaves of its Merkle
 * tree, or the hints for it. {@code leaves} limits a page to the keys under some leaves, so that an incremental backup
 * reads only what has changed, and {@code after} continues behind the previous page.
 *
 * <p>One request may ask for several pages, to save round trips.
 */
final class BackupPages {
    /** The most pages that one request may ask for. */
    static final int MOST_TOGETHER = 64;
    /** An answer with several pages gets no further ones when it has this size, or after this time. */
    static final int ENOUGH_BYTES = 1 << 20;

    private static final long ENOUGH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_PARTITION_DIGITS = 6;

    /** The most pages that are read at the same time. This bounds memory, because each may hold a very large value. */
    private static final int AT_ONCE = 8;

    private final ConcurrencyLimit concurrency = new ConcurrencyLimit(AT_ONCE);
    private final LocalNode node;
    private final RingAdmin ring;
    private final Backups backups;

    BackupPages(LocalNode node, RingAdmin ring, Backups backups) {
        this.node = node;
        this.ring = ring;
        this.backups = backups;
    }

    /**
     * @param part null for the states
     * @param leaves null for all
     * @param after null for the first page
     * @param only null for all keys
     */
    BackupRequest parse(
            String partition,
            @Nullable String part,
            @Nullable String leaves,
            @Nullable String after,
            @Nullable String only) {
        BackupSection section = part(part);
        if (only != null
                && (leaves != null || (section != BackupSection.STATES && section != BackupSection.SNAPSHOT))) {
            throw ProblemKind.BAD_PARAMETER.exception("only needs part=states or part=snapshot, and no leaves");
        }
        try {
            return new BackupRequest(
                    partition(partition),
                    section,
                    leaves == null ? List.of() : LeafRanges.parse(leaves, MerkleTree.LEAVES),
                    only == null ? KeyFilter.Kind.ALL : KeyFilter.parse(only),
                    after(after));
        } catch (MalformedException e) {
            throw ProblemKind.BAD_PARAMETER.exception(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Parses one of several pages in a request. Its form is {@code PARTITION/PART/LEAVES/AFTER/ONLY} with optional
     * later fields, such as {@code 3/leaves} or {@code 3/states/17-20/AWIBaw}.
     */
    private BackupRequest parse(String page) {
        String[] fields = page.split("/", -1);
        if (fields.length > 5) {
            throw ProblemKind.BAD_PARAMETER.exception(
                    "page must be PARTITION/PART/LEAVES/AFTER/ONLY, not '" + page + "'");
        }
        return parse(fields[0], field(fields, 1), field(fields, 2), field(fields, 3), field(fields, 4));
    }

    private static @Nullable String field(String[] fields, int index) {
        return index < fields.length && !fields[index].isEmpty() ? fields[index] : null;
    }

    Uni<Reply> read(BackupRequest asked) {
        return concurrency.run(() -> readNow(asked));
    }

    private Uni<Reply> readNow(BackupRequest asked) {
        return backups.read(asked).map(answer -> reply(answer, asked));
    }

    /**
     * Reads one page after the other, in the order given, and puts their answers into one. Those at the end are missing
     * if the answer gets too large or takes too long.
     *
     * @param uri the request's target, for problems
     */
    Uni<Reply> readTogether(List<String> pages, String uri) {
        if (pages.isEmpty() || pages.size() > MOST_TOGETHER) {
            throw ProblemKind.BAD_PARAMETER.exception(
                    "page must be given 1 to " + MOST_TOGETHER + " times, not " + pages.size());
        }
        Queue<BackupRequest> waiting = new ArrayDeque<>();
        pages.forEach(page -> waiting.add(parse(page)));
        return concurrency.run(() -> readTogetherNow(waiting, uri));
    }

    private Uni<Reply> readTogetherNow(Queue<BackupRequest> waiting, String uri) {
        long endNanos = System.nanoTime() + ENOUGH_NANOS;
        int[] bytes = {0};
        return Uni.createFrom()
                .deferred(() -> readNow(waiting.remove()))
                .onFailure()
                .recoverWithItem(failure -> ProblemReply.of(failure, uri))
                .map(BackupPages::bundled)
                .invoke(answer -> bytes[0] += answer.body().size())
                .repeat()
                .whilst(answer -> !waiting.isEmpty() && bytes[0] < ENOUGH_BYTES && System.nanoTime() - endNanos < 0)
                .collect()
                .asList()
                .map(answers ->
                        Reply.of(200, Reply.Ending.OK).body(BackupResource.OCTETS, BundledAnswer.encode(answers)));
    }

    private static BundledAnswer bundled(Reply reply) {
        Map<String, String> headers = new TreeMap<>();
        reply.forEachHeader(headers::put);
        byte[] body = reply.body();
        return new BundledAnswer(reply.status(), headers, body == null ? Bytes.EMPTY : Bytes.of(body));
    }

    private Reply reply(BackupReply answer, BackupRequest asked) {
        int partition = asked.partition();
        switch (answer.status()) {
            case OK -> {
                return reply(answer, asked.section())
                        .header(
                                BackupResource.SOURCE,
                                node.id() + "/" + ring.cluster().clusterId());
            }
            case STORAGE_BROKEN ->
                throw ProblemKind.STORAGE_BROKEN.exception(
                        node.id() + " can't read its file of partition " + partition);
            case DAMAGED ->
                throw ProblemKind.DATA_LOST.exception(
                        node.id() + " and all other owners have lost a part of partition " + partition);
            case INCOMPLETE ->
                throw ProblemKind.PARTITION_LACKING.exception(
                        node.id() + " may have lost a part of partition " + partition);
            default ->
                throw ProblemKind.NOT_OWNER.exception(node.id()
                        + (asked.section() == BackupSection.SNAPSHOT ? " has no snapshot of" : " does not own")
                        + " partition " + partition + " in ring "
                        + ring.view().topology().settled().version());
        }
    }

    /**
     * Encodes a page. Its headers carry the fences, from which a restore can tell whether tombstones were purged after
     * the page was read.
     */
    private static Reply reply(BackupReply answer, BackupSection part) {
        Reply reply = Reply.of(200, Reply.Ending.OK)
                .body(
                        BackupResource.OCTETS,
                        part == BackupSection.LEAVES
                                ? encode(answer.leaves())
                                : answer.page().sorted().encode())
                .header(BackupResource.FENCE, answer.fence().toString())
                .header(BackupResource.PURGED_FENCE, answer.purgedFence().toString())
                .header(BackupResource.CLUSTER_FENCE, answer.dated().toString());
        if (answer.root() != null) {
            reply.header(BackupResource.ROOT, Long.toHexString(answer.root()));
        }
        if (part != BackupSection.HINTS) {
            reply.header(BackupResource.COPY, answer.condition().text());
        }
        if (!answer.page().complete()) {
            reply.header(
                    BackupResource.NEXT,
                    cursor(answer.page().keyStates().getLast().key()));
        }
        return reply;
    }

    private int partition(String number) {
        int partitions = ring.view().topology().settled().partitions();
        return number.length() > MAX_PARTITION_DIGITS
                ? RequestOptionsParser.number("the partition", "?", 0, partitions - 1)
                : RequestOptionsParser.number("the partition", number, 0, partitions - 1);
    }

    private static BackupSection part(@Nullable String name) {
        if (name == null) {
            return BackupSection.STATES;
        }
        for (BackupSection part : BackupSection.values()) {
            if (part.name().toLowerCase(Locale.ROOT).equals(name)) {
                return part;
            }
        }
        throw ProblemKind.BAD_PARAMETER.exception(
                "part must be leaves, states, snapshot, digests, root or hints, not '" + name + "'");
    }

    /** Each leaf in eight bytes. */
    private static byte[] encode(List<Long> leaves) {
        ByteBuffer bytes = ByteBuffer.allocate(leaves.size() * Long.BYTES);
        leaves.forEach(bytes::putLong);
        return bytes.array();
    }

    private static @Nullable Key after(@Nullable String cursor) {
        if (cursor == null) {
            return null;
        }
        try {
            ByteReader in = new ByteReader(Bytes.of(Base64.getUrlDecoder().decode(cursor)));
            Key key = FieldCodec.readKey(in);
            in.end("a page's position");
            return key;
        } catch (MalformedException | IllegalArgumentException e) {
            throw ProblemKind.BAD_PARAMETER.exception(
                    "after must be the " + BackupResource.NEXT + " of the previous page: " + e.getMessage());
        }
    }

    private static String cursor(Key key) {
        ByteWriter out = new ByteWriter(key.sizeBytes() + key.bucket().length() + 8);
        FieldCodec.writeKey(out, key);
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(out.toBytes().array());
    }
}
