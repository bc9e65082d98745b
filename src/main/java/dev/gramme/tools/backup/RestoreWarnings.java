package dev.gramme.tools.backup;

import dev.gramme.protocol.backup.restore.RestorePlan;
import java.util.ArrayList;
import java.util.List;

/** The warnings that a {@link RestoreJob} prints before it writes anything. */
final class RestoreWarnings {
    private RestoreWarnings() {}

    /** @param leavesOutAccessKeys whether the backup has access keys that the user may want, and did not ask for */
    static List<String> of(StoredBackup backup, RestorePlan plan, RestoreTarget target, boolean leavesOutAccessKeys) {
        List<String> warnings = new ArrayList<>(plan.notes());
        warnings.addAll(QuorumWarnings.of(backup.buckets(), plan, target));
        if (leavesOutAccessKeys) {
            warnings.add("the backup's access keys are restored only with --access-keys");
        }
        if (plan.hasStrongKeys() && target.mayMergeStrongKeys()) {
            warnings.add(
                    "if all owners of a strong key run an older version, and the key already has a value, the older of"
                            + " its two values may win");
        }
        if (!target.receivers().canReadBack()) {
            warnings.add("the members run an older version, which can't read the restored values back");
        } else if (!target.receivers().reportKeptKeys()) {
            warnings.add("the members run an older version, which can't list the keys that keep their values");
        }
        if (plan.hasTransactions()
                && (!target.receivers().reportKeptKeys() || target.receivers().olderMembers() > 0)) {
            warnings.add(
                    "members with an older version can't restore the outcomes of transactions, so a retry may act twice."
                            + " Upgrade them, and restore again");
        }
        return warnings;
    }
}
