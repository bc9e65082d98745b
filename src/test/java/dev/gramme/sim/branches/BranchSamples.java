package dev.gramme.sim.branches;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jacoco.core.data.ExecutionData;
import org.jacoco.core.data.ExecutionDataReader;
import org.jacoco.core.data.ExecutionDataStore;

/** Counts in how many samples each of JaCoCo's probes was hit. */
final class BranchSamples {
    private record Probes(String className, int[] samples) {}

    private final Map<Long, Probes> byClassId = new HashMap<>();

    /** @param file JaCoCo's execution data, one sample after the other */
    BranchSamples(Path file) throws IOException {
        ExecutionDataReader reader = new ExecutionDataReader(new ByteArrayInputStream(Files.readAllBytes(file)));
        reader.setSessionInfoVisitor(session -> {});
        reader.setExecutionDataVisitor(this::add);
        reader.read();
    }

    private void add(ExecutionData data) {
        boolean[] hits = data.getProbes();
        Probes probes = byClassId.computeIfAbsent(data.getId(), id -> new Probes(data.getName(), new int[hits.length]));
        for (int i = 0; i < hits.length; i++) {
            probes.samples[i] += hits[i] ? 1 : 0;
        }
    }

    /** Returns the probes that were hit in at least so many samples. */
    ExecutionDataStore hitIn(int samples) {
        ExecutionDataStore store = new ExecutionDataStore();
        byClassId.forEach((id, probes) -> {
            boolean[] hits = new boolean[probes.samples.length];
            for (int i = 0; i < hits.length; i++) {
                hits[i] = probes.samples[i] >= samples;
            }
            store.put(new ExecutionData(id, probes.className, hits));
        });
        return store;
    }
}
