package dev.gramme.api.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.quarkus.runtime.annotations.RegisterForReflection;
import java.util.List;
import org.eclipse.microprofile.openapi.annotations.media.Schema;
import org.jspecify.annotations.Nullable;

/** How far deleted data has been erased from the files of all nodes, and what holds that back. */
@RegisterForReflection
@Schema
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ErasureStatus(
        @Schema(description = "The watermark, as a sentence.")
        String summary,

        @Schema(
                format = "date-time",
                description =
                        "The watermark: everything that was deleted, replaced or had expired before this time is erased."
                                + " Absent until a round has set one, and while a node that has just started is being asked.")
        @Nullable
        String erasedBefore,

        @Schema(
                format = "date-time",
                description = "When the watermark must have moved. Absent with `--erase-after 0`.")
        @Nullable
        String deadline,

        @Schema(description = "Whether the deadline is near, or has passed.")
        boolean late,

        @Schema(format = "date-time", description = "When the last finished round began.") @Nullable
        String lastRound,

        @Schema(format = "date-time", description = "When the next round is due.") @Nullable
        String nextRound,

        @Schema(format = "date-time", description = "When this node was last asked for a round.") @Nullable
        String requested,

        @Schema(description = "The round in progress.") @Nullable
        Round round,

        @Schema(description = "What holds the watermark back.")
        List<Hold> holds) {

    @Schema(name = "ErasureRound")
    @RegisterForReflection
    public record Round(
            @Schema(format = "date-time") String began,
            @Schema(description = "From 1 to `steps`.") int step,
            int steps,
            @Schema(description = "What this step does.") String activity,

            @Schema(description = "The partitions that this step has left, on all nodes together.")
            int left) {}

    @Schema(name = "ErasureHold")
    @RegisterForReflection
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record Hold(
            @Schema(description = "Such as `node-silent`, `quarantine` or `tombstones`.")
            String cause,

            String observed,

            @Schema(description = "Empty if it ends by itself.")
            String remedy,

            @Schema(description = "Whether rounds wait meanwhile.")
            boolean blocking,

            @Schema(description = "The bucket with the oldest such data. Absent if the caller may not see all buckets.")
            @Nullable
            String bucket,

            @Schema(format = "date-time", description = "From this time on, a round can erase all of it.") @Nullable
            String until) {}

    public ErasureStatus withoutBuckets() {
        List<Hold> hidden = holds.stream()
                .map(hold ->
                        new Hold(hold.cause, hold.observed, hold.remedy, hold.blocking, /* bucket= */ null, hold.until))
                .toList();
        return new ErasureStatus(summary, erasedBefore, deadline, late, lastRound, nextRound, requested, round, hidden);
    }
}
