package dev.gramme.runtime.persistence;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.StoredAccessKeys;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.codec.AccessKeyCodec;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.storage.NodeStorage;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Reads the access keys that this node saved in its data directory before it last stopped. */
public final class PersistedAccessKeys {
    private PersistedAccessKeys() {}

    /**
     * Whether the node may have lost a disk, and has not caught up since. Only its own partitions tell, because the
     * others stay incomplete from its first start on.
     */
    public static boolean mayLack(NodeId self, Ring ring, IntPredicate isIncomplete) {
        int[] owned = IntStream.range(0, ring.partitions())
                .filter(p -> ring.owns(self, p))
                .toArray();
        return owned.length == 0 || IntStream.of(owned).anyMatch(isIncomplete);
    }

    /**
     * The keys on the disk. If their file is damaged, the table is empty but not open: the node refuses clients until
     * it gets the keys from another member, or a new one from {@code gramme key init}.
     *
     * @param mayLack whether the node may have lost an earlier disk, and with it keys that it once knew
     * @throws StartRefusedException if a newer version wrote the keys
     */
    public static StoredAccessKeys load(NodeStorage storage, boolean mayLack, long bootId) {
        boolean[] damaged = {false};
        byte[] blob = storage.loadAccessKeys(() -> damaged[0] = true);
        if (blob == null) {
            // A table is open until it has seen the dot of some key, so a made-up dot secures it.
            AccessKeyTable none = damaged[0] ? AccessKeyTable.OPEN.closed(new Dot(bootId, 1)) : AccessKeyTable.OPEN;
            return new StoredAccessKeys(none, false, mayLack || damaged[0]);
        }
        try {
            AccessKeyTable saved = AccessKeyCodec.decode(Bytes.of(blob));
            return new StoredAccessKeys(saved, !saved.isOpen(), mayLack);
        } catch (MalformedException e) {
            throw StartRefusedException.unreadable("access keys", e);
        }
    }
}
