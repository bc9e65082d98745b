package dev.gramme.it.measurements.paper;

import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;

/** The figures that need no real nodes. */
public final class Simulated {
    private Simulated() {}

    public static List<Callable<Figure>> figures() {
        return List.of(
                () -> new ImbalanceFigure(new Random(6)).draw(),
                () -> new PartitioningFigure(new Random(8)).draw(),
                () -> new ContextFigure().draw(),
                () -> new ScaleFigure().draw());
    }
}
