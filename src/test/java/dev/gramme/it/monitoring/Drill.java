package dev.gramme.it.monitoring;

import dev.gramme.api.Json;
import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.it.harness.TestNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Knows which faults a test has injected, and checks that no finding blames a healthy member or states a false cause.
 * Findings outlast their faults, so the faults of one cluster add up.
 */
public final class Drill {
    /** These list the nodes that suffer or have noticed something, which need not be at fault. */
    private static final Pattern EFFECTS = Pattern.compile("requests-.*|slow-requests|task-stalled|.*-lag|.*-blocked"
            + "|no-report|unsecured|mixed-settings|duplicate-id|foreign-volume|node-problem");

    /** These name both ends of a link, or all sides of a disagreement. */
    private static final Pattern AMONG_SEVERAL =
            Pattern.compile("can't reach|[Ll]inks? (from|among)| between |differ by|the same");

    /** On a host that is busy or nearly full, this is true of healthy members too. */
    private static final Pattern BUSY_HOST = Pattern.compile("stands out|is slow or unsteady|links? .*are slow"
            + "|TCP packets are|holds back|% full|is not responding|fsync"
            + "|is degraded: .*(paused|CPU|behind|overdue|typically takes|so late)");

    /** Words that state a cause, wherever they appear outside a finding's list of possible ones. */
    private static final Pattern CLAIMS = Pattern.compile("keys differ|loses packets|rolled back|empty data directory"
            + "|second node|Data is lost|without a clean shutdown|because of an error|are damaged|is not trusted");

    private static final Pattern REMOVAL = Pattern.compile("remove --force ([^`]+)`");

    private final Set<String> faulty = new TreeSet<>();
    private final List<String> trueCauses = new ArrayList<>();

    /** @param causes patterns for the causes that a finding may state from now on */
    public synchronized Drill fault(String member, String... causes) {
        faulty.add(member);
        Collections.addAll(trueCauses, causes);
        return this;
    }

    /** Asks a node's doctor, checks the answer, and returns its JSON. */
    public String ask(TestNode node) {
        String json = node.get("/v1/cluster/doctor").body();
        check(json);
        return json;
    }

    /**
     * Checks the JSON of a diagnosis.
     *
     * @throws IllegalStateException instead of an assertion error, which a polling test would retry until it is gone
     */
    public void check(String json) {
        try {
            List<String> untruths = untruths(Json.read(json.getBytes(StandardCharsets.UTF_8), Diagnosis.class)
                    .findings());
            if (!untruths.isEmpty()) {
                throw new IllegalStateException("the doctor " + String.join("; and it ", untruths));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Each line continues "the doctor". */
    public synchronized List<String> untruths(List<Finding> findings) {
        List<String> untruths = new ArrayList<>();
        for (Finding finding : findings) {
            if (blamesHealthyMember(finding)) {
                untruths.add("blames a healthy member: " + finding);
            }
            if (statedCauses(finding).stream().anyMatch(this::isFalse)) {
                untruths.add("states a false cause: " + finding);
            }
            boolean isReckless = REMOVAL.matcher(finding.advice())
                    .results()
                    .anyMatch(command -> !faulty.contains(command.group(1))
                            || !finding.advice().contains("permanently gone"));
            if (isReckless) {
                untruths.add("advises a removal that may lose data: " + finding);
            }
        }
        return untruths;
    }

    private boolean blamesHealthyMember(Finding finding) {
        boolean isEffect =
                EFFECTS.matcher(finding.rule()).matches() && !finding.rule().endsWith("bound-blocked");
        if (isEffect
                || finding.level().equals("info")
                || BUSY_HOST.matcher(finding.title()).find()) {
            return false;
        }
        if (AMONG_SEVERAL.matcher(finding.title()).find()) {
            return faulty.stream()
                    .noneMatch(member ->
                            finding.nodes().contains(member) || finding.title().startsWith(member + " "));
        }
        return !faulty.containsAll(finding.nodes());
    }

    private static List<String> statedCauses(Finding finding) {
        Explanation explanation =
                finding.explanation() == null ? Explanation.of(finding.advice()) : finding.explanation();
        List<String> stated = new ArrayList<>(CLAIMS.matcher(finding.title() + " " + explanation.observed())
                .results()
                .map(MatchResult::group)
                .toList());
        if (!explanation.cause().isEmpty()
                && !BUSY_HOST.matcher(finding.title()).find()) {
            stated.add(explanation.cause());
        }
        return stated;
    }

    private boolean isFalse(String cause) {
        return trueCauses.stream()
                .noneMatch(pattern -> Pattern.compile(pattern).matcher(cause).find());
    }
}
