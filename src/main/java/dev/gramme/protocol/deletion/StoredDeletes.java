package dev.gramme.protocol.deletion;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Tells an erasure which bulk deletes a state of the jobs' bucket describes, because their statuses name keys. */
public final class StoredDeletes {
    private record Status(Version version, BackgroundDelete delete) {}

    private final Key key;
    private final VersionSet state;
    private final List<Status> statuses = new ArrayList<>();

    public StoredDeletes(Key key, VersionSet state) {
        this.key = key;
        this.state = state;
        for (Version version : state.values()) {
            try {
                statuses.add(new Status(
                        version, DeleteJobCodec.decode(version.content().value())));
            } catch (MalformedException | IllegalArgumentException foreign) {
                // A stub, or a client's value, is no status.
                continue;
            }
        }
    }

    /** When the deletes began, except for cancelled ones whose statuses name no keys. */
    public LongStream beganMillis() {
        return statuses.stream()
                .filter(status -> !isCancelled(status) || namesKeys(status.delete))
                .mapToLong(status -> status.delete.began().wallMillis());
    }

    private static boolean isCancelled(Status status) {
        return status.delete.state() == BackgroundDelete.State.CANCELLED;
    }

    private static boolean namesKeys(BackgroundDelete delete) {
        KeyRange all = KeyRange.all(delete.range().bucket());
        return !delete.range().equals(all) || !delete.left().equals(all);
    }

    /** Returns the write that forgets the keys of deletes that were over before {@code millis}; null if none is due. */
    public @Nullable PutCommand withoutOver(long millis) {
        return key.equals(BackgroundDeletes.STATUSES) ? shorterList(millis) : cancelledWithoutKeys(millis);
    }

    /**
     * The lasting status of a finished delete expires. That of a cancelled one must stay, so that no node resumes it,
     * but only its id and its state matter for that.
     */
    private @Nullable PutCommand cancelledWithoutKeys(long millis) {
        List<Status> cancelled =
                statuses.stream().filter(StoredDeletes::isCancelled).toList();
        List<Version> versions = cancelled.stream().map(Status::version).toList();
        long latestTime = DeleteJobStore.latestTime(versions);
        if (cancelled.stream().noneMatch(status -> namesKeys(status.delete))
                || HybridLogicalClock.millis(latestTime) >= millis) {
            return null;
        }
        BackgroundDelete last = cancelled.getFirst().delete;
        KeyRange all = KeyRange.all(last.range().bucket());
        Bytes status = DeleteJobCodec.encode(new BackgroundDelete(
                last.id(),
                last.began(),
                BackgroundDelete.State.CANCELLED,
                last.node(),
                last.revision(),
                last.partition(),
                all,
                all,
                last.deleted(),
                ""));
        CausalContext seen = DeleteJobStore.contextOf(versions);
        Content content = Content.value(status, "application/octet-stream")
                .withIdempotencyKey(DeleteJobStore.idempotencyKey(last.id(), status, seen));
        return new PutCommand(
                key, seen, latestTime, content, RequestOptions.DEFAULT.withTtlSeconds(TimeToLive.UNLIMITED));
    }

    private @Nullable PutCommand shorterList(long millis) {
        List<Version> done = statuses.stream()
                .filter(status -> statuses.stream()
                        .filter(other -> other.delete.id().equals(status.delete.id()))
                        .allMatch(other ->
                                other.delete.isOver() && HybridLogicalClock.millis(other.version.time()) < millis))
                .map(Status::version)
                .collect(Collectors.toCollection(ArrayList::new));
        if (done.isEmpty()) {
            return null;
        }
        state.siblings().stream()
                .filter(sibling -> sibling.content().tombstone())
                .forEach(done::add);
        CausalContext seen = DeleteJobStore.contextOf(done);
        Content tombstone =
                Content.delete().withIdempotencyKey(DeleteJobStore.idempotencyKey("done", Bytes.EMPTY, seen));
        return new PutCommand(key, seen, DeleteJobStore.latestTime(done), tombstone, RequestOptions.DEFAULT);
    }
}
