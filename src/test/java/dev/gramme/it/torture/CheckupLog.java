package dev.gramme.it.torture;

import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.it.harness.Figures;
import dev.gramme.it.harness.TestNode;
import dev.gramme.it.torture.history.Circumstances;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records what the doctor says during a campaign, and the evidence for each check that it fails. Thread-safe. */
final class CheckupLog {
    private static final int SHOWN_ANSWERS = 15;

    private final String name;
    private final Circumstances circumstances;
    private final Service service;
    private final List<String> answers = new CopyOnWriteArrayList<>();
    private final List<String> misses = new CopyOnWriteArrayList<>();

    /** @param name begins the names of its files among the {@link Figures} */
    CheckupLog(String name, Circumstances circumstances, Service service) {
        this.name = name;
        this.circumstances = circumstances;
        this.service = service;
    }

    void answered(TestNode node, Optional<List<Finding>> findings) {
        String titles = findings.map(
                        all -> all.stream().map(Finding::title).toList().toString())
                .orElse("no answer");
        answers.add(now() + " at " + node.id() + ": " + titles);
    }

    /** @param what continues "the doctor" */
    synchronized void missed(String what, TestNode asked) {
        List<String> all = List.copyOf(answers);
        String bundle = name + "-bundle-" + (misses.size() + 1) + ".json";
        misses.add("At " + now() + ", the doctor " + what + ". Its last answers:\n  "
                + String.join("\n  ", all.subList(Math.max(0, all.size() - SHOWN_ANSWERS), all.size()))
                + "\nThe last failed attempts of clients:\n  " + String.join("\n  ", service.latestFailures())
                + "\nThe members' vitals, slow requests and metrics are in target/figures/" + bundle);
        System.out.println(misses.getLast());
        Figures.write(bundle, bundleOf(asked));
    }

    private static String bundleOf(TestNode node) {
        try {
            return node.send("/v1/cluster/doctor/bundle", request -> request.timeout(Duration.ofSeconds(10)))
                    .body();
        } catch (UncheckedIOException e) {
            return e.toString();
        }
    }

    List<String> misses() {
        return misses;
    }

    void keepAnswers() {
        Figures.write(name + ".log", String.join("\n", answers));
    }

    private String now() {
        return String.format(Locale.ROOT, "%.1f s", circumstances.nowNanos() / 1e9);
    }
}
