package dev.gramme.cli.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.api.backup.RestoreResult;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KnownKey;
import dev.gramme.cli.ProgressLine;
import dev.gramme.cli.location.Address;
import dev.gramme.cli.location.ArchiveFlags;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.ring.Key;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import dev.gramme.protocol.core.PurgeFences;
import dev.gramme.protocol.node.admin.RestoreOptions;
import dev.gramme.protocol.restore.BackupContents;
import dev.gramme.protocol.restore.RestorePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        sortOptions = false,
        description = {
            "Restore a backup into a running cluster.",
            "The cluster may be the original one or another, with any number of nodes. First all files of the backup"
                    + " are checked, and its buckets and tables are compared with the cluster's. Values written since"
                    + " the backup are kept, and listed. At the end all values are read back. To continue an interrupted restore,"
                    + " run the same command again; repeating a restore changes nothing."
        },
        exitCodeList = {
            "0:all records have reached their owners and can be read, or with --verify-only: the backup is undamaged",
            "4:the restore was refused or has stopped"
        })
public final class RestoreCommand extends ClientCommand {
    private static final int MAX_CONCURRENCY = 64;
    /** How many restored values must be missing before the cluster counts as a different one. */
    private static final int MAX_UNKNOWN = 3;

    @Option(
            names = "--from",
            paramLabel = "DIR",
            required = true,
            description = "Directory or s3:// URL that was given to 'gramme backup'.")
    private Address from = new Address("");

    @Mixin
    private RestoreChoice choice = new RestoreChoice();

    @Mixin
    private ArchiveFlags archiveFlags = new ArchiveFlags();

    @Option(names = "--verify-only", description = "Only check the backup's files, without contacting the cluster.")
    private boolean verifyOnly;

    @Option(
            names = "--return-deleted",
            description = "Restore even if the cluster has purged tombstones that the backup may lack (see"
                    + " --collect-after of 'gramme server'). Values deleted since the backup may then reappear. Without"
                    + " this option, such a restore is refused. Also restores the items of a deleted table into a later"
                    + " table of the same name.")
    private boolean returnDeleted;

    @Option(
            names = "--kept",
            paramLabel = "FILE",
            description = "File for the list of keys that keep another value than the backup's (default: a new file in"
                    + " the backup's directory).")
    private @Nullable Path keptFile;

    @Option(
            names = "--concurrency",
            paramLabel = "NUMBER",
            defaultValue = "4",
            description = "Number of requests to send at once (default: ${DEFAULT-VALUE}).")
    private int concurrency;

    @Option(
            names = "--give-up",
            paramLabel = "SECONDS",
            defaultValue = "120",
            description = "Seconds without progress after which the restore stops (default: ${DEFAULT-VALUE}).")
    private int giveUpSeconds;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(
                concurrency >= 1 && concurrency <= MAX_CONCURRENCY && giveUpSeconds >= 0,
                "--concurrency must be from 1 to " + MAX_CONCURRENCY + ", and --give-up at least 0");
        require(choice.conflict().isEmpty(), choice.conflict());
        StoredBackup backup = choice.open(archiveFlags.open(from), output.remarks());
        try (ReaderMark mark = backup.markAsRead()) {
            return verifyAndRestore(backup);
        }
    }

    private int verifyAndRestore(StoredBackup backup) throws IOException, InterruptedException {
        Manifest manifest = backup.manifest();
        ProgressLine line = new ProgressLine();
        BackupContents contents = backup.verify();
        backup.warnOfGaps();
        if (manifest.isDuring(contents.transactions())) {
            System.err.println("gramme: warning: transactions ran while backup " + manifest.name()
                    + " was made, so it may hold a part of one. Check the data after a restore, or choose a backup"
                    + " that was made with --consistent");
        }
        if (verifyOnly) {
            output.print(
                    result(manifest, contents, null, null),
                    "backup " + manifest.name() + " is undamaged: " + Units.count(manifest.records(), "record") + ", "
                            + Units.bytes(manifest.bytes()) + "\n");
            return ExitStatus.OK;
        }
        try (KeptKeys kept = new KeptKeys(backup.workDirectory(), keptFile)) {
            return restore(backup, contents, kept, line);
        }
    }

    private int restore(StoredBackup backup, BackupContents contents, KeptKeys kept, ProgressLine line)
            throws IOException, InterruptedException {
        Manifest manifest = backup.manifest();
        RestoreTarget target = RestoreTarget.of(restClient);
        RestorePlan plan = choice.plan(contents, target, returnDeleted);
        if (!plan.differences().isEmpty()) {
            return fail("backup " + manifest.name() + " does not fit cluster " + target.cluster()
                    + ", so nothing was restored:"
                    + plan.differences().stream()
                            .map(difference -> "\n- " + Printable.of(difference))
                            .collect(Collectors.joining()));
        }
        boolean isCopy = choice.newName() != null;
        FirstRestoreMark mark = target.firstRestoreOf(manifest.cluster()
                + (isCopy
                        ? ", " + manifest.name() + ", " + choice.part() + " as "
                                + String.join("", plan.detours().values())
                        : ""));
        if (plan.isNameTaken() && mark.find() == null) {
            return fail(choice.newName() + " exists already, so nothing was restored. Give --as a new name");
        }
        // Files that were sent under another plan must be sent again.
        String destination = target.cluster() + (plan.detours().isEmpty() ? "" : plan.detours());
        RestoreProgress progress =
                new RestoreProgress(backup.workDirectory(), manifest, destination, target.ringVersion());
        if (progress.files() > 0 && !isKnown(backup, plan, progress)) {
            // The progress belongs to a different cluster with the same name.
            progress.forget();
        }
        if (progress.files() > 0) {
            System.err.println("continuing after " + Units.count(progress.files(), "file"));
        }
        Duration giveUp = Duration.ofSeconds(giveUpSeconds);
        boolean isSame = !isCopy && target.isSourceOf(manifest);
        Instant first = isSame ? null : mark.findOrRecord();
        ToLongFunction<BackupManifest.File> fences = fences(isSame, first);
        Function<Boolean, Restore> pass = isCheck -> new Restore(
                backup,
                target,
                plan,
                isCheck ? null : progress,
                kept,
                giveUp,
                file -> new RestoreOptions(fences.applyAsLong(file), !isSame, isCheck));
        Restore restore = pass.apply(false);
        List<Integer> outdated = restore.outdated();
        if (!outdated.isEmpty()) {
            String since = isSame
                    ? "backup " + manifest.name() + " was made"
                    : "backups of cluster " + manifest.cluster() + " were first restored into it (" + first + ")";
            String alternative = isSame
                    ? "Restore a newer backup, or this one into another cluster, or one bucket with --as"
                    : "Restore it into a new cluster, or with --as under a new name";
            reportOutdated(target.cluster(), since, outdated, progress.files() > 0, alternative);
            return ExitStatus.FAILED;
        }
        warnings(backup, plan, target)
                .forEach(warning -> System.err.println("gramme: warning: " + Printable.of(warning)));
        for (BucketProperties change : plan.changes()) {
            target.set(change, isCopy || contents.declares(change.bucket()), giveUp);
        }
        String failure = restore.run(concurrency, () -> line.show(restore.progress()));
        line.end(restore.progress());
        if (failure != null) {
            return fail(failure + "\nRun the same command again");
        }
        // A hint may be the only copy of a record, and its node may lose its disk. So the next run sends all records
        // again, also if this one is killed while it waits.
        progress.forget();
        failure = target.awaitHints(giveUp, line);
        if (failure != null) {
            return fail(failure + "\nStart all members, and run the same command again. It sends all records again");
        }
        if (target.receivers().areChecking()) {
            Restore check = pass.apply(true);
            failure = check.run(concurrency, () -> line.show("reading back: " + check.progress()));
            line.end("reading back: " + check.progress());
        }
        RestorePlan now = choice.plan(contents, RestoreTarget.of(restClient), returnDeleted);
        if (failure != null || !now.detours().equals(plan.detours())) {
            return fail(Objects.requireNonNullElse(failure, "a table was deleted or created during the restore")
                    + "\nRun the same command again");
        }
        report(manifest, contents, target, kept.finish());
        return ExitStatus.OK;
    }

    private void report(Manifest manifest, BackupContents contents, RestoreTarget target, RestoreResult.Kept kept) {
        long older = kept.reasons().getOrDefault("older", 0L);
        if (older > 0) {
            System.err.println("gramme: warning: " + Units.count(older, "key")
                    + " kept an older value, because the backup's could be a write that failed. If the cluster has"
                    + " lost data, copy these keys with 'gramme export --from' and 'gramme import'");
        }
        output.print(
                result(manifest, contents, target.cluster(), target.receivers().reportKeptKeys() ? kept : null),
                "restored " + (choice.part().isEmpty() ? Units.count(manifest.records(), "record") : choice.part())
                        + " of backup " + manifest.name() + (choice.newName() == null ? "" : " as " + choice.newName())
                        + " into cluster " + target.cluster() + "\n" + KeptKeys.describe(kept));
    }

    private static List<String> warnings(StoredBackup backup, RestorePlan plan, RestoreTarget target) {
        List<String> warnings = new ArrayList<>(plan.notes());
        warnings.addAll(QuorumWarnings.of(backup.buckets(), plan, target));
        if (plan.hasStrongKeys() && target.mayMergeStrongKeys()) {
            warnings.add(
                    "if all owners of a strong key run an older version, and the key already has a value, the older of"
                            + " its two values may win");
        }
        if (!target.receivers().areChecking()) {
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

    private static int fail(String why) {
        System.err.println("gramme: " + why);
        return ExitStatus.FAILED;
    }

    /**
     * Whether the cluster knows what was restored before. Only values count, because it may have purged tombstones and
     * expired values since.
     */
    private boolean isKnown(StoredBackup backup, RestorePlan plan, RestoreProgress progress) throws IOException {
        Manifest manifest = backup.manifest();
        long now = System.currentTimeMillis();
        int unknown = 0;
        for (BackupManifest.File file : manifest.files()) {
            if (progress.isDone(file.file()) && unknown < MAX_UNKNOWN) {
                List<Key> keys = new ArrayList<>();
                backup.read(
                        file,
                        (page, bytes) -> plan.route(page.records(), manifest.partitions()).stream()
                                .filter(record -> BackupContents.isOfClient(record.key()))
                                .filter(record ->
                                        !record.state().unexpired(now).values().isEmpty())
                                .limit(keys.isEmpty() ? 1 : 0)
                                .forEach(record -> keys.add(record.key())));
                for (Key key : keys) {
                    if (KnownKey.isKnown(restClient, key.bucket(), key.fullName(), false)) {
                        return true;
                    }
                    unknown++;
                }
            }
        }
        return unknown == 0;
    }

    private static RestoreResult result(
            Manifest manifest, BackupContents contents, @Nullable String cluster, RestoreResult.@Nullable Kept kept) {
        return new RestoreResult(
                manifest.name(),
                manifest.records(),
                manifest.bytes(),
                cluster,
                manifest.isDuring(contents.transactions()),
                kept);
    }

    /**
     * Returns the fence of each file, by which the target decides whether it is too old.
     *
     * @param isSame whether the backup was made of the target itself
     * @param first when the target first received a backup of the same cluster; null if never
     */
    private ToLongFunction<BackupManifest.File> fences(boolean isSame, @Nullable Instant first) {
        if (returnDeleted) {
            return file -> PurgeFences.HIGHEST;
        }
        if (isSame) {
            return BackupManifest.File::stamp;
        }
        // Deletes in the backup's own cluster do not matter here. But this cluster may have deleted values that an
        // earlier restore brought in.
        long fence = first == null ? PurgeFences.HIGHEST : FirstRestoreMark.fence(first);
        return file -> fence;
    }

    private static void reportOutdated(
            String cluster, String since, List<Integer> partitions, boolean begun, String alternative) {
        System.err.println("gramme: cluster " + cluster + " has purged tombstones since " + since
                + ", or is about to (partitions: " + partitions.size() + ", the first is " + partitions.getFirst()
                + "). The backup may contain values that were deleted since, so " + (begun ? "nothing more" : "nothing")
                + " was restored.\n" + alternative
                + ". To restore it anyway, add --return-deleted; deleted values may then reappear");
    }
}
