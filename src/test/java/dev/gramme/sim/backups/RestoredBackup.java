package dev.gramme.sim.backups;

import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.dataplane.DataPlane;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A new cluster of one node, into which a backup has been restored. */
public final class RestoredBackup {
    private static final int MAX_TICKS = 500;

    private final MiniCluster target = new MiniCluster(1, 1);
    private final NodeId node = target.ids.getFirst();
    private final long request;

    public RestoredBackup(MadeBackup backup) {
        SortedSet<String> strong = new TreeSet<>();
        List<Message.KeyState> states = new ArrayList<>();
        backup.states().forEach((key, state) -> {
            if (BackupContents.isOfClient(key)) {
                states.add(new Message.KeyState(inTarget(key), StateDigest.of(state), state));
                if (state.register() != null) {
                    strong.add(key.bucket());
                }
            }
        });
        strong.forEach(bucket -> target.bucket(bucket, ConflictPolicy.STRONG));
        request = target.restore(
                node, new RestoreOptions(PurgeFence.HIGHEST, /* isForeign= */ true, /* isCheck= */ false), states);
        for (int tick = 0; tick < MAX_TICKS && outcome() == null; tick++) {
            target.pass(DataPlane.TICK_MILLIS);
        }
    }

    private Key inTarget(Key key) {
        return key.isRecord() ? Key.of(key.bucket(), key.fullName(), target.ring.partitions()) : key;
    }

    /** Returns null if the restore has not ended. */
    public @Nullable RestoreOutcome outcome() {
        return target.restores.get(request);
    }

    public VersionSet state(Key key) {
        return target.held(node, inTarget(key));
    }
}
