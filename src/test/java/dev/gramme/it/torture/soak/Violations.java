package dev.gramme.it.torture.soak;

import java.util.ArrayList;
import java.util.List;

/** Counts what has gone wrong in a run, and prints and keeps the first cases. Thread-safe. */
final class Violations {
    private static final int MAX_KEPT = 30;

    private final List<String> first = new ArrayList<>();
    private int count;

    synchronized void add(String violation) {
        if (++count <= MAX_KEPT) {
            first.add("%.1000s".formatted(violation.replaceAll("\\s+", " ")));
            System.out.println("violation: " + first.getLast());
        }
    }

    synchronized int count() {
        return count;
    }

    synchronized List<String> first() {
        return List.copyOf(first);
    }
}
