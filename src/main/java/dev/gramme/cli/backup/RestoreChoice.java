package dev.gramme.cli.backup;

import dev.gramme.model.table.TableBuckets;
import dev.gramme.tools.backup.BackupChoice;
import dev.gramme.tools.backup.RestoreScope;
import dev.gramme.tools.backup.StoredBackup;
import dev.gramme.tools.location.Archive;
import java.io.IOException;
import java.io.PrintStream;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The picocli mixin of {@link RestoreCommand} that chooses a backup, by name or by time, and the buckets or tables to
 * restore from it.
 */
final class RestoreChoice {
    @Option(
            names = "--backup",
            paramLabel = "NAME",
            description = "Name of the backup (default: the newest complete one).")
    private @Nullable String name;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description = "Use the last complete backup that had ended at this time, such as '2027-01-12 14:00'. It is"
                    + " in this machine's time zone, unless it ends with one such as UTC, +01:00 or Europe/Rome.")
    private @Nullable String at;

    @Option(names = "--bucket", paramLabel = "NAME", description = "Restore only this bucket.")
    private @Nullable String bucket;

    @Option(names = "--table", paramLabel = "NAME", description = "Restore only this DynamoDB table.")
    private @Nullable String table;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "Restore that bucket or table under this new name, and leave the original as it is.")
    private @Nullable String newName;

    @Option(names = "--skip", paramLabel = "NAME", description = "Skip this bucket or table. Can be repeated.")
    private List<String> skipped = new ArrayList<>();

    @Option(
            names = "--lost",
            description =
                    "Restore only the partitions that 'gramme accept-loss' lists as lost. That is the default if the"
                            + " backup is too old for the others.")
    private boolean onlyLost;

    private final long beganMillis = System.currentTimeMillis();

    /** Returns what is wrong with the flags; empty if nothing is. */
    String conflict() {
        if (name != null && at != null) {
            return "give --backup or --at, not both";
        }
        if (Stream.of(bucket != null, table != null, !skipped.isEmpty())
                        .filter(given -> given)
                        .count()
                > 1) {
            return "give only one of --bucket, --table and --skip";
        }
        if (newName != null && onlyLost) {
            return "give --as or --lost, not both";
        }
        if (newName != null && bucket == null && table == null) {
            return "--as requires --bucket or --table";
        }
        if (newName != null
                && (!newName.matches(table == null ? "[\\w.-]{1,64}" : "[\\w.-]{3,255}")
                        || TableBuckets.isReserved(newName))) {
            return "--as must be a name of " + (table == null ? "1 to 64" : "3 to 255")
                    + " letters, digits, dots, dashes or underscores";
        }
        if (newName != null && newName.equals(bucket)) {
            return "--as must differ from --bucket, whose later writes and deletes would replace the restored values";
        }
        try {
            time();
            return "";
        } catch (DateTimeException e) {
            return "--at must be a time such as '2027-01-12 14:00' or '2027-01-12 14:00:30 UTC', not '" + at + "'";
        }
    }

    private @Nullable ZonedDateTime time() {
        return at == null ? null : PointInTime.parse(at, ZoneId.systemDefault());
    }

    StoredBackup open(Archive archive, PrintStream remarks) throws IOException, InterruptedException {
        ZonedDateTime time = time();
        BackupChoice choice = new BackupChoice(archive);
        StoredBackup backup = time == null ? choice.named(name) : choice.endedBy(time.toInstant());
        if (time != null || newName != null) {
            ZoneId zone = time == null ? ZoneOffset.UTC : time.getZone();
            remarks.println("using backup " + backup.manifest().name() + ", which ended at "
                    + PointInTime.format(backup.manifest().ended(), zone));
        }
        return backup;
    }

    /** Whether a flag is given that does not apply to quarantined files. */
    boolean needsBackup() {
        return name != null || at != null || newName != null || onlyLost;
    }

    boolean onlyLost() {
        return onlyLost;
    }

    /** Whether a flag names one backup, or a part of one. */
    boolean isNarrowed() {
        return needsBackup() || bucket != null || table != null;
    }

    RestoreScope scope() {
        return new RestoreScope(bucket, table, skipped, newName, beganMillis);
    }
}
