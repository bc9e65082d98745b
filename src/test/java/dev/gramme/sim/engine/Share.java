package dev.gramme.sim.engine;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The part of the seeds, scenarios and mutants that a test runs. With {@code -Dsimulation.share=2/4} it is the second
 * of every four, and by default all.
 */
public record Share(int number, int shares) {
    public static final Share CHOSEN = parse(System.getProperty("simulation.share", "1/1"));

    public Share {
        if (number < 1 || number > shares) {
            throw new IllegalArgumentException("there is no share " + number + " of " + shares);
        }
    }

    static Share parse(String text) {
        String[] parts = text.split("/", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("simulation.share must look like 2/4, not " + text);
        }
        return new Share(Integer.parseInt(parts[0]), Integer.parseInt(parts[1]));
    }

    public boolean isAll() {
        return shares == 1;
    }

    public <T> List<T> of(List<T> all) {
        return IntStream.range(0, all.size())
                .filter(index -> index % shares == number - 1)
                .mapToObj(all::get)
                .toList();
    }
}
