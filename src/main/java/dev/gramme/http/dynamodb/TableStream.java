package dev.gramme.http.dynamodb;

import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.message.Shard;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A current or ended change stream of a table, as {@link StreamOperations} offers it to clients.
 *
 * <p>A change stream is the log of a bucket's writes, divided by key into a fixed number of shards. It ends when it is
 * disabled or its table is deleted, and stays readable for a while.
 *
 * @param table its definition; for an ended stream, as it was at the end
 */
record TableStream(String bucket, Table table, ChangeStream stream, boolean hasEnded) {
    String label() {
        return stream.label();
    }

    Shard shard(int number) {
        return new Shard(bucket, stream.id(), number);
    }

    /**
     * Returns the shards' ids in AWS's format. Each contains the time at which the stream began, because Amazon's
     * Kinesis adapter parses a time from it.
     */
    List<String> shardIds() {
        return IntStream.range(0, stream.shards())
                .mapToObj(number -> String.format(Locale.ROOT, "shardId-%020d-%08x", stream.beganMillis(), number))
                .toList();
    }
}
