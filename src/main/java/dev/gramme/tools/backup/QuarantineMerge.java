package dev.gramme.tools.backup;

import dev.gramme.api.backup.MergeResult;
import dev.gramme.api.backup.RestoreResult;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.text.Printable;
import dev.gramme.model.text.Units;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.restore.BackupContents;
import dev.gramme.protocol.backup.restore.RestoreDelivery.Next;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestorePlan;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.QuarantinedFile;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.rest.RestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Merges quarantined partition files into their cluster, with the same plan and requests as a {@link RestoreJob}. The
 * files have no bucket properties, so the cluster's stand in for them. A file that can't be used does not stop
 * the others.
 */
public final class QuarantineMerge {
    private final RestoreTarget target;
    private final RestoreJob.Settings settings;
    private final KeptKeys kept;
    private final BackupContents contents;
    private final ProgressLine line = new ProgressLine();

    /** A file does not record which purges it has seen, so it counts as older than all of them. */
    private final PurgeFence fence;

    private final List<QuarantinedFile> files = new ArrayList<>();
    private final SortedSet<String> partlyUnreadable = new TreeSet<>();
    private final SortedMap<String, String> refused = new TreeMap<>();
    private long keyCount;

    public QuarantineMerge(RestoreTarget target, RestoreJob.Settings settings, KeptKeys kept) {
        this.target = target;
        this.settings = settings;
        this.kept = kept;
        this.contents = new BackupContents(target.buckets().values());
        this.fence = settings.returnDeleted() ? PurgeFence.HIGHEST : PurgeFence.NONE;
    }

    /** Merges the files that can be merged. The result lists the others as refused. */
    public MergeResult run(List<Path> paths) throws IOException, InterruptedException {
        for (Path path : paths) {
            inspect(path);
        }
        line.end(Units.count(paths.size(), "file") + " checked");
        refused.values().forEach(why -> System.err.println("gramme: not merged: " + Printable.of(why)));
        if (!files.isEmpty()) {
            merge(plan());
        }
        return finish();
    }

    private void inspect(Path path) throws InterruptedException {
        line.show("checking " + path);
        try {
            QuarantinedFile file = new QuarantinedFile(path, target.partitions());
            receivers(file);
            file.read(page -> page.forEach(contents::add));
            files.add(file);
        } catch (IOException unusable) {
            String why = String.valueOf(unusable.getMessage());
            refused.put(path.toString(), why.contains(path.toString()) ? why : path + ": " + why);
        }
    }

    private RestClient receivers(QuarantinedFile file) throws IOException {
        return target.members()
                .accepting(fence, file.partition(), target.partitions())
                .orElseThrow(
                        () -> new IOException(file.path() + " may have deleted values whose tombstones were purged."
                                + " To merge it anyway, add --return-deleted; these values then reappear"));
    }

    private RestorePlan plan() throws IOException {
        RestorePlan plan = settings.scope().plan(contents, target, settings.returnDeleted());
        List<String> differences = new ArrayList<>(plan.differences());
        plan.changes()
                .forEach(bucket -> differences.add("bucket " + bucket.bucket()
                        + " has strong keys or sort keys in the files, but not in the cluster. Set its properties, or add --skip "
                        + bucket.bucket()));
        if (!differences.isEmpty()) {
            throw new IOException("the files do not fit cluster " + target.cluster() + ", so nothing was merged: "
                    + String.join("; ", differences));
        }
        plan.detours().keySet().stream()
                .filter(bucket -> TableBuckets.isReserved(bucket) && !contents.declares(bucket))
                .forEach(bucket -> warn("bucket " + bucket + " is left out, because its table no longer exists"));
        if (contents.transactions().hasUnfinished()) {
            warn(
                    "the files have unfinished transactions, which are not completed. Some of their writes may be missing");
        }
        return plan;
    }

    private void merge(RestorePlan plan) throws IOException, InterruptedException {
        Next next;
        do {
            keyCount = 0;
            sendAll(plan, /* isCheck= */ false);
            next = target.members().awaitHints(settings.giveUp(), line);
        } while (next == Next.SEND_AGAIN);
        if (next == Next.READ_BACK) {
            sendAll(plan, /* isCheck= */ true);
        }
        line.end(Units.count(files.size(), "file") + " sent");
        target.members().warnOfDead();
    }

    private void sendAll(RestorePlan plan, boolean isCheck) throws IOException, InterruptedException {
        for (QuarantinedFile file : files) {
            line.show((isCheck ? "reading back " : "merging ") + file.path());
            if (!file.read(page -> send(file, plan.route(page, target.partitions()), isCheck))) {
                partlyUnreadable.add(file.path().toString());
            }
        }
    }

    private void send(QuarantinedFile file, List<Message.KeyState> page, boolean isCheck)
            throws IOException, InterruptedException {
        if (page.isEmpty()) {
            return;
        }
        RestoreTarget.Answer answer = target.send(
                receivers(file),
                new BackupPage(/* states= */ true, page, /* complete= */ true).encode(),
                new RestoreOptions(fence, /* isForeign= */ false, isCheck),
                settings.giveUp());
        if (!answer.error().isEmpty()) {
            throw new IOException(file.path() + " can't be " + (isCheck ? "read back: " : "merged: ") + answer.error());
        }
        if (isCheck) {
            kept.add(answer.keptKeys());
        } else {
            keyCount += page.size();
        }
    }

    private MergeResult finish() throws IOException {
        partlyUnreadable.forEach(file -> warn("some records of " + file
                + " are unreadable, and were left out. Another owner's file or a backup may have them"));
        List<String> names = files.stream().map(file -> file.path().toString()).toList();
        RestoreResult.Kept keptKeys = kept.finish();
        return new MergeResult(target.cluster(), keyCount, names, List.copyOf(partlyUnreadable), refused, keptKeys);
    }

    private static void warn(String warning) {
        System.err.println("gramme: warning: " + Printable.of(warning));
    }
}
