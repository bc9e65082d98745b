package dev.gramme.it.measurements.paper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes {@code target/paper/paper.md} and its plots. {@code ./gramme paper} runs it. */
class PaperPage {
    private static final Path REPORT = Path.of("target/paper");

    private static final String INTRODUCTION = """
            # The Dynamo paper's evaluation, repeated

            Following a paper's design does not guarantee its results, such as an even load on 30 nodes.
            `./gramme paper` repeats the experiments from sections 4.4 and 6 of Amazon's Dynamo paper (DeCandia et al., 2007), and
            generates this page. As in the paper, N=3 and R=W=2. The first three use real nodes that share one machine with their
            clients, so compare ratios rather than milliseconds. The rest are simulated with Gramme's own ring and versioning code.
            """;

    @TempDir
    private Path directory;

    @Test
    void write_the_page() throws Exception {
        Files.createDirectories(REPORT);
        List<Callable<Figure>> figures = new ArrayList<>(List.of(
                () -> new DayFigure(Files.createDirectory(directory.resolve("day"))).draw(),
                () -> new CoordinationFigure(Files.createDirectory(directory.resolve("coordination"))).draw(),
                () -> new VersionsFigure(Files.createDirectory(directory.resolve("versions"))).draw()));
        figures.addAll(Simulated.figures());
        StringBuilder page = new StringBuilder(INTRODUCTION);
        for (Callable<Figure> next : figures) {
            Figure figure = next.call();
            System.out.println("done: " + figure.heading());
            add(figure, page);
        }
        Files.writeString(REPORT.resolve("paper.md"), page);
    }

    private static void add(Figure figure, StringBuilder page) throws IOException {
        page.append("\n## ").append(figure.heading()).append("\n\n");
        page.append(figure.text()).append('\n');
        for (Map.Entry<String, String> plot : figure.plots().entrySet()) {
            Files.writeString(REPORT.resolve(plot.getKey()), plot.getValue());
            page.append("\n![")
                    .append(figure.heading())
                    .append("](")
                    .append(plot.getKey())
                    .append(")\n");
        }
    }
}
