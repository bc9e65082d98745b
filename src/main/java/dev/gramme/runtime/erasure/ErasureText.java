package dev.gramme.runtime.erasure;

import dev.gramme.api.cluster.ErasureStatus;
import dev.gramme.protocol.erasure.ClusterErasure;
import dev.gramme.protocol.erasure.ErasureReport;
import dev.gramme.protocol.erasure.ErasureSchedule;
import dev.gramme.protocol.erasure.ErasureStep;
import dev.gramme.protocol.erasure.Hold;
import dev.gramme.protocol.erasure.Watermark;
import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Puts the state of erasure into words, the same for the API, the commands, the console and the doctor. */
record ErasureText(ErasureSchedule schedule, long wallMillis) {
    /** @param isCurrent see {@link ClusterErasure#isCurrent} */
    ErasureStatus status(ClusterErasure cluster, boolean isCurrent, long requestedMillis) {
        Watermark watermark = cluster.watermark();
        return new ErasureStatus(
                summary(watermark, isCurrent),
                isCurrent ? time(watermark.millis()) : null,
                time(schedule.deadlineMillis(watermark)),
                schedule.isLate(watermark, wallMillis),
                time(watermark.roundMillis()),
                time(schedule.dueMillis(watermark)),
                time(requestedMillis),
                cluster.round() instanceof ErasureReport.Round round ? round(round) : null,
                cluster.holds().stream().map(ErasureText::hold).toList());
    }

    private String summary(Watermark watermark, boolean isCurrent) {
        if (watermark.millis() == 0) {
            long dueMillis = schedule.dueMillis(watermark);
            return "erasure has no watermark yet"
                    + (dueMillis > wallMillis ? "; the next round is due at " + seconds(dueMillis) : "");
        }
        return isCurrent
                ? "everything deleted before " + seconds(watermark.millis()) + " is erased"
                : "erasure has no watermark until the nodes that have just started have reported theirs";
    }

    static Optional<String> problem(ErasureStatus status) {
        if (!status.late()) {
            return Optional.empty();
        }
        String holds =
                status.holds().stream().map(hold -> "; " + hold.observed()).collect(Collectors.joining());
        String remedies = status.holds().stream()
                .map(ErasureStatus.Hold::remedy)
                .filter(remedy -> !remedy.isEmpty())
                .distinct()
                .map(remedy -> remedy + " ")
                .collect(Collectors.joining());
        String deadline =
                seconds(Instant.parse(Objects.requireNonNull(status.deadline())).toEpochMilli());
        return Optional.of(
                "the deadline for erasing deleted data is " + deadline + holds + ". " + remedies
                        + "`gramme erase` runs a round now, and says what must still wait. If that is too long, raise `--erase-after`.");
    }

    private static ErasureStatus.Round round(ErasureReport.Round round) {
        String activity = switch (round.step()) {
            case DELIVER, DELIVER_REPAIRED, DELIVER_FORGOTTEN -> "delivering hints, index updates and events";
            case COMPARE, COMPARE_FORGOTTEN -> "comparing replicas";
            case CHECK_INDEXES -> "checking indexes";
            case FENCE -> "waiting for earlier requests";
            case FORGET, AUDIT, AUDIT_HEADS, AUDIT_PAGES -> "searching for remains";
            case FILES -> "rewriting files";
            case CONFIRM -> "confirming";
        };
        return new ErasureStatus.Round(
                Instant.ofEpochMilli(round.beganMillis()).toString(),
                round.step().ordinal() + 1,
                ErasureStep.values().length,
                activity,
                round.progress().left());
    }

    private static ErasureStatus.Hold hold(Hold hold) {
        boolean isOfRemains = hold.cause().compareTo(Hold.Cause.QUARANTINE) > 0;
        return new ErasureStatus.Hold(
                hold.cause().name().toLowerCase(Locale.ROOT).replace('_', '-'),
                observed(hold) + (hold.sinceMillis() > 0 ? " since " + seconds(hold.sinceMillis()) : ""),
                remedy(hold),
                hold.cause().blocksRounds(),
                isOfRemains && !hold.where().isEmpty() ? hold.where() : null,
                hold.untilMillis() == 0 ? null : seconds(hold.untilMillis() + 999));
    }

    private static String observed(Hold hold) {
        return switch (hold.cause()) {
            case NODE_SILENT -> hold.where() + " does not answer";
            case NODE_EVICTED -> hold.where() + " is evicted, and keeps its files";
            case NODE_FULL -> hold.where() + " takes no writes";
            case NO_ROOM_TO_REWRITE -> hold.where() + " has no room to rewrite a file";
            case FILE_UNAVAILABLE -> hold.where() + " can't read or write a file";
            case PREVIOUS_RELEASE -> "the cluster version is still 0.9";
            case RING_CHANGE -> "the ring is changing";
            case REBUILD -> hold.where() + " is rebuilding partitions";
            case UNCONFIRMED_TIME -> hold.where() + " has no confirmed time";
            case QUARANTINE -> hold.where() + " has files in quarantine/";
            case TOMBSTONES -> "deleted or expired keys wait for their purge";
            case EXPIRED_SIBLINGS -> "expired values are kept beside live siblings";
            case HIDDEN_SIBLINGS -> "keys keep siblings that a switch to last-write-wins or strong has hidden";
            case REMOVED_FIELDS -> "documents remember removed fields";
            case RETRY_RESULTS -> "strong keys keep returned values for retries";
            case STREAM_EVENTS -> "change streams retain events";
            case TRANSACTIONS -> "transactions keep their results for retries";
            case BULK_DELETES -> "the statuses of bulk deletes name keys";
            case DROPPED_DATA -> "a dropped bucket, table or index is still being removed";
        };
    }

    private static String remedy(Hold hold) {
        return switch (hold.cause()) {
            case NODE_SILENT, NODE_EVICTED ->
                "Bring " + hold.where()
                        + " back, or remove it and wipe its disk. A removed node counts until it has been"
                        + " down for an hour.";
            case NODE_FULL -> "Give its disk more room, for its hints and for the rewrites of its files.";
            case NO_ROOM_TO_REWRITE -> "Give its disk room for a copy of its largest partition file.";
            case FILE_UNAVAILABLE -> "Check its disk. `gramme doctor` and its log name the file.";
            case PREVIOUS_RELEASE -> "Upgrade all members; `gramme cluster raise-version` skips the wait that follows.";
            case UNCONFIRMED_TIME -> "Check its clock, and that it reaches a majority.";
            case QUARANTINE -> "Restore what you need from those files, and delete them.";
            case TOMBSTONES -> hold.untilMillis() == 0 ? "Nothing is purged with `--collect-after 0`." : "";
            case HIDDEN_SIBLINGS ->
                hold.untilMillis() == 0 ? "Write or delete the keys that had siblings at the switch." : "";
            case EXPIRED_SIBLINGS, REMOVED_FIELDS ->
                hold.untilMillis() == 0 ? "If that lasts, write those keys again." : "";
            case RING_CHANGE, REBUILD, RETRY_RESULTS, STREAM_EVENTS, TRANSACTIONS, BULK_DELETES, DROPPED_DATA -> "";
        };
    }

    private static @Nullable String time(long millis) {
        return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
    }

    private static String seconds(long millis) {
        return Instant.ofEpochSecond(millis / 1_000).toString();
    }
}
