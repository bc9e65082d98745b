package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.migration.CopyPosition;
import dev.gramme.tools.table.TableClient;
import java.util.SortedMap;
import java.util.TreeMap;

/** The stored form of a {@link CopyPosition}. */
final class CopyPositions {
    private CopyPositions() {}

    static String text(CopyPosition position) {
        ObjectNode json = TableClient.object()
                .put("stream", position.stream())
                .put("listed", position.listedMillis())
                .put("ended", position.hasStreamEnded())
                .put("scanned", position.scanned())
                .put("records", position.records());
        ObjectNode shards = json.putObject("shards");
        position.shards()
                .forEach((id, at) -> shards.putArray(id)
                        .add(at.sequence())
                        .add(at.recordMillis())
                        .add(at.readUntilMillis())
                        .add(at.hasEnded()));
        ObjectNode segments = json.putObject("segments");
        position.segments().forEach((segment, key) -> segments.set(segment.toString(), WireItems.json(key)));
        return StoredItems.bytes(json).text();
    }

    static CopyPosition parse(String text) {
        JsonNode json = StoredItems.parse(Bytes.utf8(text));
        SortedMap<String, CopyPosition.InShard> shards = new TreeMap<>();
        json.path("shards")
                .forEachEntry((id, at) -> shards.put(
                        id,
                        new CopyPosition.InShard(
                                at.path(0).asText(),
                                at.path(1).asLong(),
                                at.path(2).asLong(),
                                at.path(3).asBoolean())));
        SortedMap<Integer, Item> segments = new TreeMap<>();
        json.path("segments")
                .forEachEntry((segment, key) -> segments.put(Integer.valueOf(segment), WireItems.item(key)));
        return new CopyPosition(
                json.path("stream").asText(),
                json.path("listed").asLong(),
                json.path("ended").asBoolean(),
                shards,
                segments,
                json.path("scanned").asLong(),
                json.path("records").asLong());
    }
}
