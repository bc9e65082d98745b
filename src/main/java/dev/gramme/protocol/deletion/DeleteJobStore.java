package dev.gramme.protocol.deletion;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.encoding.ContextCodec;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.core.client.InternalClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores the progress of all background deletes, so that any node can take them over. Each has a <i>job status</i>, an
 * encoded {@link BackgroundDelete}. The statuses are the siblings of one ordinary key, so a node finds them all with
 * one get, and each can be replaced without the others.
 *
 * <p>A delete that is over is forgotten when many others have followed. But a node that was cut off may still hold an
 * earlier status of it, and a client may repeat its request. So each delete that is over also has a lasting status,
 * under a key of its own.
 */
final class DeleteJobStore {
    /**
     * A delete's valid status: of several stored ones, the one that overrides the others.
     *
     * @param versions the siblings that hold statuses of this delete: several if two nodes have saved it at the same
     *     time
     */
    record Entry(BackgroundDelete delete, List<Version> versions) {
        private Entry with(Entry other) {
            List<Version> all = new ArrayList<>(versions);
            all.addAll(other.versions);
            return new Entry(other.delete.overrides(delete) ? other.delete : delete, all);
        }
    }

    private static final int DONE_SECONDS = (int) TimeUnit.MILLISECONDS.toSeconds(RetryWindow.DAY_MILLIS);

    private final InternalClient client;
    private final RequestOptions options;

    DeleteJobStore(InternalClient client, int requestMillis) {
        this.client = client;
        this.options = RequestOptions.DEFAULT.withTimeoutMillis(requestMillis).withTtlSeconds(TimeToLive.UNLIMITED);
    }

    /** Reads the statuses of all deletes, by their ids. */
    void read(BiConsumer<SortedMap<String, Entry>, Now> then, Consumer<GetOutcome.Failed> otherwise) {
        read(BackgroundDeletes.STATUSES, then, otherwise);
    }

    private void read(Key key, BiConsumer<SortedMap<String, Entry>, Now> then, Consumer<GetOutcome.Failed> otherwise) {
        client.get(new GetCommand(key, options), (outcome, now) -> {
            switch (outcome) {
                // The key's owners have not confirmed the read, so statuses may be missing. A repeated request would
                // then begin its delete anew, and remove later writes too. So fail instead.
                case GetOutcome.Read read
                when !read.isConfirmed() ->
                    otherwise.accept(new GetOutcome.Failed(
                            Failure.UNAVAILABLE,
                            "no node that keeps the records of background deletes can be reached"));
                case GetOutcome.Read read -> then.accept(entries(read.versions().values()), now);
                case GetOutcome.Failed failed -> otherwise.accept(failed);
            }
        });
    }

    private static SortedMap<String, Entry> entries(List<Version> versions) {
        SortedMap<String, Entry> entries = new TreeMap<>();
        for (Version version : versions) {
            try {
                BackgroundDelete delete =
                        DeleteJobCodec.decode(version.content().value());
                entries.merge(delete.id(), new Entry(delete, List.of(version)), Entry::with);
            } catch (MalformedException | IllegalArgumentException foreign) {
                // This sibling can't be decoded, so a newer version or a client wrote it. Skip it, and leave it stored.
                continue;
            }
        }
        return entries;
    }

    /** Looks for the lasting status of a delete; null if the delete is not over, or unknown. */
    void readLasting(
            String id, BiConsumer<@Nullable BackgroundDelete, Now> then, Consumer<GetOutcome.Failed> otherwise) {
        read(keyOfLasting(id), (entries, now) -> then.accept(deleteOf(entries.get(id)), now), otherwise);
    }

    private static @Nullable BackgroundDelete deleteOf(@Nullable Entry entry) {
        return entry == null ? null : entry.delete();
    }

    /**
     * Saves a delete that is over, first in its lasting status. The lasting status of a cancelled delete never expires,
     * so that no node resumes it. That of a finished delete only has to recognise a repeated request, so it expires
     * when retries of other writes are forgotten too.
     */
    void writeOver(BackgroundDelete delete, Collection<Entry> replaced, BiConsumer<PutOutcome, Now> then) {
        boolean isCancelled = delete.state() == BackgroundDelete.State.CANCELLED;
        RequestOptions lasting = isCancelled ? options : options.withTtlSeconds(DONE_SECONDS);
        write(keyOfLasting(delete.id()), delete, List.of(), lasting, (outcome, now) -> {
            if (outcome instanceof PutOutcome.Written) {
                write(delete, replaced, then);
            } else {
                then.accept(outcome, now);
            }
        });
    }

    private static Key keyOfLasting(String id) {
        return Key.of(BackgroundDeletes.STATUSES.bucket(), "over-" + id);
    }

    /** Saves a status in place of others. */
    void write(BackgroundDelete delete, Collection<Entry> replaced, BiConsumer<PutOutcome, Now> then) {
        List<Version> versions =
                replaced.stream().flatMap(entry -> entry.versions().stream()).toList();
        write(BackgroundDeletes.STATUSES, delete, versions, options, then);
    }

    private void write(
            Key key,
            BackgroundDelete delete,
            List<Version> replaced,
            RequestOptions with,
            BiConsumer<PutOutcome, Now> then) {
        Bytes status = DeleteJobCodec.encode(delete);
        CausalContext seen = contextOf(replaced);
        Content content = Content.value(status, "application/octet-stream")
                .withIdempotencyKey(idempotencyKey(delete.id(), status, seen));
        client.put(new PutCommand(key, seen, latestTime(replaced), content, with), then);
    }

    /**
     * Derives an idempotency key from the write's value and context, so that different writes never share one. The
     * delete's id and revision would not do: nodes on both sides of a network partition may save the same revision.
     */
    static Bytes idempotencyKey(String delete, Bytes value, CausalContext seen) {
        ByteWriter write = new ByteWriter(128).bytes(value);
        ContextCodec.writeContext(write, seen);
        ContextCodec.writeRanges(write, seen);
        return Bytes.utf8(
                delete + '/' + HexFormat.of().formatHex(write.toBytes().sha256().array(), 0, 16));
    }

    /** Covers these versions and no others. */
    static CausalContext contextOf(List<Version> versions) {
        return CausalContext.EMPTY.withDots(versions.stream().map(Version::dot).toList());
    }

    static long latestTime(List<Version> versions) {
        return versions.stream().mapToLong(Version::time).max().orElse(0);
    }
}
