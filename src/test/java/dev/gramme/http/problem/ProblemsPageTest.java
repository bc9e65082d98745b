package dev.gramme.http.problem;

import dev.gramme.testing.GeneratedTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's table of problem types comes from their declarations. */
class ProblemsPageTest {
    @Test
    void the_page_lists_every_problem_type_with_its_meaning() throws IOException {
        new GeneratedTable(Path.of("docs/reference/problems.md"), List.of("status and type", "meaning"))
                .assertHas(Stream.of(ProblemKind.values())
                        .sorted(Comparator.comparingInt(ProblemKind::status))
                        .map(ProblemsPageTest::row));
    }

    private static List<String> row(ProblemKind kind) {
        String name = kind.type().replace("urn:gramme:problem:", "");
        return List.of(kind.status() + " `" + name + "`", kind.title());
    }
}
