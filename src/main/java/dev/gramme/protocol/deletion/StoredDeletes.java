package dev.gramme.protocol.deletion;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.RequestOptions;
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

    /** When the deletes began. A cancelled one is left out: its status must stay, so that no node resumes it. */
    public LongStream beganMillis() {
        return statuses.stream()
                .filter(status -> status.delete.state() != BackgroundDelete.State.CANCELLED)
                .mapToLong(status -> status.delete.began().wallMillis());
    }

    /**
     * Returns the write that takes the deletes out of the list that were done before {@code millis}; null if there are
     * none. Their lasting statuses expire by themselves.
     */
    public @Nullable PutCommand withoutDone(long millis) {
        List<Version> done = statuses.stream()
                .filter(status -> statuses.stream()
                        .filter(other -> other.delete.id().equals(status.delete.id()))
                        .allMatch(other -> other.delete.state() == BackgroundDelete.State.DONE
                                && HybridLogicalClock.millis(other.version.time()) < millis))
                .map(Status::version)
                .collect(Collectors.toCollection(ArrayList::new));
        if (done.isEmpty() || !key.equals(BackgroundDeletes.STATUSES)) {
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
