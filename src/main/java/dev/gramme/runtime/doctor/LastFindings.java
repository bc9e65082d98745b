package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.api.cluster.Member;
import dev.gramme.model.ring.NodeId;
import dev.gramme.runtime.beans.ClusterReports;
import io.quarkus.runtime.annotations.RegisterForReflection;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the doctor last found on each member's machine. A member that is away or overloaded reports
 * nothing, although an expired certificate or a lack of threads is often the very reason. Thread-safe.
 *
 * <p>Any node may have run the last diagnosis, so all are asked while a report is missing. A node with findings about
 * itself has the others copy them.
 */
@Singleton
public final class LastFindings {
    /** An argument names a node whose notes the receiver should copy. */
    private static final ClusterReports.Topic<Notes> TOPIC = new ClusterReports.Topic<>("last-findings", Notes.class);

    private static final int MAX_FINDINGS = 3;
    private static final int COPIES = 2;

    /** None of these names a bucket or a key, so every reader may see them. */
    private static final Set<String> KEPT = ids(
            Rule.DATA_LOST,
            Rule.DISK_FULL,
            Rule.DISK_DAMAGE,
            Rule.DISK_FILLING,
            Rule.SLOW_DISK,
            Rule.SCARCE_RESOURCE,
            Rule.MEMORY_PRESSURE,
            Rule.EMPTY_DIRECTORY,
            Rule.MEMBER_DEGRADED,
            Rule.WRONG_CLOCK,
            Rule.CERTIFICATE_EXPIRING,
            Rule.NODE_PROBLEM);

    private static final Set<String> AWAY = ids(Rule.MEMBER_DOWN, Rule.MEMBER_REFUSED, Rule.RESTARTING);

    /**
     * @param text sums up the findings; empty if there were none
     * @param findings null from 0.9
     */
    @RegisterForReflection
    record Note(long ageMillis, String text, @Nullable List<Diagnosis.Finding> findings) {}

    @RegisterForReflection
    record Notes(Map<String, Note> byMember) {}

    private record Kept(long atNanos, String text, List<Diagnosis.Finding> findings) {
        static Kept of(Note note, long askedNanos) {
            return new Kept(
                    askedNanos - TimeUnit.MILLISECONDS.toNanos(note.ageMillis),
                    note.text,
                    Objects.requireNonNullElse(note.findings, List.of()));
        }

        Note note() {
            return new Note(Math.ceilDiv(System.nanoTime() - atNanos, 1_000_000), text, findings);
        }
    }

    private final ClusterReports reports;
    private final Map<String, Kept> kept = new ConcurrentHashMap<>();

    public LastFindings(ClusterReports reports) {
        this.reports = reports;
    }

    private static Set<String> ids(Rule... rules) {
        return Stream.of(rules).map(Rule::id).collect(Collectors.toUnmodifiableSet());
    }

    /** Begins to answer the other members. */
    public void share() {
        reports.provideFor(TOPIC, source -> {
            if (!source.isEmpty()) {
                copyFrom(node -> node.name().equals(source)).subscribe().with(copied -> {});
            }
            Map<String, Note> notes = new TreeMap<>();
            kept.forEach((member, last) -> notes.put(member, last.note()));
            return new Notes(notes);
        });
    }

    private Uni<?> copyFrom(Predicate<NodeId> isAsked) {
        // Ages count from before the question, so a note never grows younger by being copied.
        long askedNanos = System.nanoTime();
        return reports.ask(TOPIC, "", isAsked)
                .invoke(answers -> answers.values().stream()
                        .flatMap(Optional::stream)
                        .forEach(notes -> notes.byMember.forEach((member, note) -> kept.merge(
                                member,
                                Kept.of(note, askedNanos),
                                (own, other) -> other.atNanos - own.atNanos > 0 ? other : own))));
    }

    /** Diagnoses the cluster, and adds the last findings about the members whose report is missing. */
    public Uni<Diagnosis> diagnose(Evidence evidence) {
        Diagnosis diagnosis = Rule.diagnose(evidence);
        Set<String> present = evidence.facts().keySet();
        String before = textOf(diagnosis.seenBy());
        kept.keySet()
                .retainAll(evidence.status().members().stream().map(Member::id).toList());
        present.forEach(member -> kept.put(member, about(member, diagnosis)));
        if (!before.isEmpty() || !textOf(diagnosis.seenBy()).isEmpty()) {
            List<String> others = present.stream()
                    .filter(node -> !node.equals(diagnosis.seenBy()))
                    .limit(COPIES)
                    .toList();
            reports.ask(TOPIC, diagnosis.seenBy(), node -> others.contains(node.name()))
                    .subscribe()
                    .with(told -> {});
        }
        if (evidence.unreported().isEmpty()) {
            return Uni.createFrom().item(diagnosis);
        }
        return copyFrom(node -> present.contains(node.name()))
                .map(copied -> withUnrefuted(diagnosis, evidence))
                .map(all -> all.withEachFinding(finding -> withLastFindings(finding, present)));
    }

    /** A member that runs but sends no report has not said that its problems are over, so they remain findings. */
    private Diagnosis withUnrefuted(Diagnosis diagnosis, Evidence evidence) {
        List<Diagnosis.Finding> all = new ArrayList<>(diagnosis.findings());
        Set<Diagnosis.Finding> added = new HashSet<>();
        for (String member : evidence.unreported()) {
            if (isNamed(member, AWAY, all) || !(kept.get(member) instanceof Kept last)) {
                continue;
            }
            String age = "This is from the last report of " + member + ", "
                    + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - last.atNanos)
                    + " s ago. It has sent none since.";
            for (Diagnosis.Finding finding : last.findings) {
                if (!isNamed(member, Set.of(finding.rule()), diagnosis.findings()) && added.add(finding)) {
                    all.add(finding.alsoObserved(age));
                }
            }
        }
        List<String> order = Stream.of(Rule.values()).map(Rule::id).toList();
        all.sort(Comparator.comparingInt(finding -> order.indexOf(finding.rule())));
        return new Diagnosis(diagnosis.seenBy(), all, diagnosis.links());
    }

    private static boolean isNamed(String member, Set<String> rules, List<Diagnosis.Finding> findings) {
        return findings.stream()
                .anyMatch(finding ->
                        rules.contains(finding.rule()) && finding.nodes().contains(member));
    }

    private Diagnosis.Finding withLastFindings(Diagnosis.Finding finding, Set<String> present) {
        if (!AWAY.contains(finding.rule())) {
            return finding;
        }
        return finding.alsoObserved(finding.nodes().stream()
                .filter(member -> !present.contains(member) && !textOf(member).isEmpty())
                .limit(MAX_FINDINGS)
                .map(member -> "Before it went away, the doctor found about " + member + ": " + textOf(member))
                .collect(Collectors.joining(" ")));
    }

    private String textOf(String member) {
        return kept.get(member) instanceof Kept last ? last.text : "";
    }

    private static Kept about(String member, Diagnosis diagnosis) {
        List<Diagnosis.Finding> findings = diagnosis.findings().stream()
                .filter(finding ->
                        KEPT.contains(finding.rule()) && finding.nodes().contains(member))
                .limit(MAX_FINDINGS)
                .toList();
        String text = findings.stream()
                .map(finding -> finding.title() + ". " + factsOf(finding))
                .collect(Collectors.joining(" "));
        return new Kept(System.nanoTime(), text, findings);
    }

    /** Leaves out the guesses and the advice, which were meant for a running member. */
    private static String factsOf(Diagnosis.Finding finding) {
        Explanation explanation = finding.explanation();
        return (explanation.observed() + " " + explanation.cause()).strip();
    }
}
