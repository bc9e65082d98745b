package dev.gramme.protocol.backup.restore;

import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.ClusterState;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.strong.RestoredVersions;
import dev.gramme.protocol.strong.StrongKeyMachine;
import java.util.List;

/** Judges the read with which a restore verifies a key. */
final class RestoreCheck {
    private RestoreCheck() {}

    static RestoreOutcome unconfirmed(Key key) {
        return new RestoreOutcome(GetOutcome.UNCONFIRMED.failure(), key + ": " + GetOutcome.UNCONFIRMED.detail());
    }

    /** A read must find the backup's values, or something that has replaced them. */
    static RestoreOutcome judge(
            Message.KeyState keyState, Action.Restore restore, GetOutcome outcome, EventContext began) {
        Key key = keyState.key();
        if (outcome instanceof GetOutcome.Failed failed) {
            // The owners of a strong key have lost data, and refuse reads until an operator accepts the loss. The check
            // could not succeed before that. A majority has acknowledged the key's restore, so count it as restored.
            boolean isWithheld =
                    failed.failure() == Failure.DATA_LOST && began.cluster().policy(key) == ConflictPolicy.STRONG;
            return isWithheld
                    ? RestoreOutcome.RESTORED
                    : new RestoreOutcome(failed.failure(), key + ": " + failed.detail());
        }
        GetOutcome.Read read = (GetOutcome.Read) outcome;
        if (!read.isConfirmed()) {
            return unconfirmed(key);
        }
        VersionSet found = read.replicaState();
        ClusterState cluster = began.cluster();
        long now = began.now().wallMillis();
        List<Version> values = restore.state().unexpired(now).values();
        // A strong value is missing if the restore would still replace what the read has found. Another value is
        // missing if the key's context does not cover it, unless its state was deliberately not merged (ReusedDots).
        boolean isMissing = cluster.policy(key) == ConflictPolicy.STRONG
                ? !values.isEmpty()
                        && RestoredVersions.replaces(
                                restore, StrongKeyMachine.versionOf(found), /* isSuccessor= */ false, now)
                : !values.stream().allMatch(value -> found.context().covers(value.dot()))
                        && !ReusedDots.areIn(found, keyState.state());
        // If tombstones were purged since the backup, a missing value may have been deleted after its restore, and have
        // left no trace. That is no failure.
        boolean mayBePurged = restore.fence().isOlderThan(cluster.purgeFences().restoreFence(cluster.partitionOf(key)));
        return isMissing && !mayBePurged
                ? new RestoreOutcome(
                        Failure.CONDITION_FAILED,
                        "a read of " + key + " finds neither the backup's value nor a later one")
                : RestoreOutcome.restored(KeptValue.of(keyState, found, cluster.policy(key), now).stream()
                        .toList());
    }
}
