package dev.gramme.storage.directory;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.protocol.controlplane.transition.PersistedTopologyCodec;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the file in which this node saves the ring, for recovery, which runs before the rest of the node starts.
 *
 * <p>Recovery needs the ring when a partition's file was truncated. Its older version may have deleted values, which
 * repair would spread to other owners. But if the ring has no other owner, that version is all that is left, and is
 * used.
 */
public final class SavedRing {
    public static final String NAME = "topology";

    private SavedRing() {}

    /**
     * Returns null if no ring was saved, or if the file is damaged. The caller then goes by the configured N. Damage is
     * not reported here, because the node does that when it loads the same file.
     *
     * @throws IOException if it can't be read for now
     */
    public static @Nullable RingSnapshot read(DataDirectory directory) throws IOException {
        try {
            byte[] saved = AtomicFile.read(directory.root().resolve(NAME));
            return saved == null ? null : PersistedTopologyCodec.decode(saved).table();
        } catch (DamagedFileException | MalformedException reportedByItsLoader) {
            return null;
        }
    }
}
