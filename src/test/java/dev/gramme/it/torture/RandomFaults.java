package dev.gramme.it.torture;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Puts a cluster through faults in an order that the seed draws. Each kind happens once before any happens again. Each
 * fault ends, and the cluster has all its replicas again, before the next one begins.
 */
final class RandomFaults {
    private static final int REQUESTS_BETWEEN = 10;

    private final Stage stage;
    private final Service service;
    private final List<Fault> kinds = new ArrayList<>();
    private final List<Fault> round = new ArrayList<>();
    private final List<String> log = new ArrayList<>();

    RandomFaults(Stage stage, Clients clients, Service service) throws InterruptedException {
        this.stage = stage;
        this.service = service;
        kinds.add(new Fault("none", stage::last));
        kinds.addAll(new ProcessFaults(stage, clients).all());
        kinds.addAll(new NetworkFaults(stage).all());
        kinds.addAll(new DiskFaults(stage).all());
        kinds.addAll(new RingFaults(stage).all());
        kinds.addAll(new Backups(stage).all());
    }

    Fault draw() {
        if (round.isEmpty()) {
            round.addAll(kinds);
            Collections.shuffle(round, stage.random());
        }
        return round.removeLast();
    }

    /** Returns after the cluster has recovered, and serves clients. */
    void happen(Fault fault) throws Exception {
        log.add(String.format(Locale.ROOT, "%.1f s: %s", stage.circumstances().nowNanos() / 1e9, fault.name()));
        System.out.println(log.getLast());
        service.begin(fault.name());
        fault.happening().happen();
        stage.awaitWhole();
        service.awaitServed(REQUESTS_BETWEEN);
    }

    /** Returns the faults so far, each with the time of its beginning. */
    List<String> log() {
        return log;
    }

    /** Returns the kinds that have not happened. */
    List<String> missing() {
        return kinds.stream()
                .map(Fault::name)
                .filter(name -> log.stream().noneMatch(line -> line.endsWith(": " + name)))
                .toList();
    }
}
