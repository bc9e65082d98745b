package dev.gramme.protocol.message;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One ordered part of a stream of changes. A key's shard is its partition modulo the number of shards.
 *
 * <p>Its pages are stored as keys of a hidden strong bucket.
 *
 * @param stream the {@linkplain ChangeStream#id id} of the stream
 */
public record Shard(String bucket, long stream, int number) {
    public static List<Shard> allOf(String bucket, ChangeStream stream) {
        return IntStream.range(0, stream.shards())
                .mapToObj(number -> new Shard(bucket, stream.id(), number))
                .toList();
    }

    /** Returns the strong key that holds the latest page. */
    public Key head() {
        return Key.of(ChangeStream.PAGES, bucket + '/' + stream + '/' + number);
    }

    /**
     * Returns the strong key that holds a copy of this page. The next page overwrites the head, so readers that are
     * behind read these copies.
     */
    public Key page(long page) {
        return Key.of(ChangeStream.PAGES, bucket + '/' + stream + '/' + number + '/' + page);
    }

    /** Returns the first owner of the head that is up; null if there is none. */
    public @Nullable NodeId publisher(ClusterView view) {
        return view.firstWritableOwner(view.ring().partitionOf(head()));
    }
}
