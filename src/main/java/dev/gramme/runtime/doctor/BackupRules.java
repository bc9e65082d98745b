package dev.gramme.runtime.doctor;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.model.text.Units;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The checks of {@code gramme doctor} for backups, which {@code gramme backup} reports to the members that it reaches.
 */
final class BackupRules {
    private static final String READ_OUTPUT = "Read the output of the job that runs `gramme backup`.";

    private BackupRules() {}

    /** A member that was down has missed a report, so the youngest one that any member knows of counts. */
    private static Optional<LastBackup> youngest(Evidence evidence, Function<NodeFacts, @Nullable LastBackup> kind) {
        return evidence.facts().values().stream()
                .flatMap(facts -> Stream.ofNullable(kind.apply(facts)))
                .min(Comparator.comparingLong(LastBackup::ageSeconds));
    }

    /** A failure is shown until a backup completes, or until the next one would be overdue. */
    static void failed(Evidence evidence, Findings findings) {
        Optional<LastBackup> complete = youngest(evidence, NodeFacts::lastBackup);
        youngest(evidence, NodeFacts::failedBackup)
                .filter(failed -> failed.ageSeconds() <= failed.overdueAfterSeconds())
                .filter(failed -> complete.stream().allMatch(last -> last.ageSeconds() > failed.ageSeconds()))
                .ifPresent(failed -> {
                    List<String> causes =
                            new ArrayList<>(findings.titlesOf(Rule.SHARED_ADDRESS, Rule.MEMBER_DOWN, Rule.DATA_LOST));
                    causes.add("The command can't reach the members at the addresses that they advertise.");
                    causes.add("It can't write to the backup location.");
                    findings.add(
                            List.of(),
                            "The last backup failed or was incomplete",
                            Explanation.of("That was " + Units.seconds(failed.ageSeconds()) + " ago.")
                                    .alsoObserved(complete.map(last -> "The last complete one is "
                                                    + Units.seconds(last.ageSeconds()) + " old.")
                                            .orElse("No member that has reported knows of a complete one."))
                                    .possibly(causes, READ_OUTPUT));
                });
    }

    static void overdue(Evidence evidence, Findings findings) {
        List<String> causes =
                new ArrayList<>(List.of("The job no longer runs.", "Its backups fail, or take too long."));
        if (!evidence.unreported().isEmpty()) {
            causes.add("A later one was only reported to " + Findings.names(evidence.unreported()) + ".");
        }
        youngest(evidence, NodeFacts::lastBackup)
                .filter(last -> last.ageSeconds() > last.overdueAfterSeconds())
                .ifPresent(last -> findings.add(
                        List.of(),
                        "The last complete backup is " + Units.seconds(last.ageSeconds()) + " old",
                        Explanation.of("The next one was due after " + Units.seconds(last.overdueAfterSeconds()) + ".")
                                .possibly(causes, READ_OUTPUT)));
    }
}
