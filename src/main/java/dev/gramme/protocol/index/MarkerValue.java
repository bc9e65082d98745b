package dev.gramme.protocol.index;

import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.outbox.EntryState;
import java.util.BitSet;
import java.util.HexFormat;

/**
 * The value of a {@linkplain PassMarkers marker}, which is stored where an entry has its projection. It is empty, or
 * the level in decimal digits, which a space and the bits of {@code covered} in hexadecimal may follow.
 *
 * @param level tells which {@linkplain RequestedChecks requested check} the partition has had; 0 for none
 * @param covered the other partitions in which the index is built: see {@link EmptyPartitions}
 */
record MarkerValue(long level, BitSet covered) {
    static MarkerValue of(EntryState marker) {
        String[] parts = marker.projection().text().split(" ", 2);
        return new MarkerValue(
                parts[0].isEmpty() ? 0 : Long.parseLong(parts[0]),
                parts.length == 1
                        ? new BitSet(0)
                        : BitSet.valueOf(HexFormat.of().parseHex(parts[1])));
    }

    Bytes encode() {
        if (covered.isEmpty()) {
            return level == 0 ? Bytes.EMPTY : Bytes.utf8(Long.toString(level));
        }
        return Bytes.utf8(level + " " + HexFormat.of().formatHex(covered.toByteArray()));
    }
}
