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
 * @param table its definition; for an ended stream, as it was at the end
 */
record TableStream(String bucket, Table table, ChangeStream stream, boolean hasEnded) {
    String label() {
        return StreamSettings.label(stream);
    }

    Shard shard(int number) {
        return new Shard(bucket, stream.id(), number);
    }

    /** Amazon's Kinesis adapter reads the time from an id. */
    List<String> shardIds() {
        return IntStream.range(0, stream.shards())
                .mapToObj(number -> String.format(Locale.ROOT, "shardId-%020d-%08x", stream.beganMillis(), number))
                .toList();
    }
}
