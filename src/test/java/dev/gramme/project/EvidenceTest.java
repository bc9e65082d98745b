package dev.gramme.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every guard on the page of irreversible steps names a test. */
class EvidenceTest {
    private static final Path PAGE = Path.of("docs/internals/evidence.md");
    private static final Pattern TEST = Pattern.compile("`(\\w+Test)\\.(\\w+)`");

    /** A row of a table's body, or an item of a list. */
    private static final Pattern GUARD = Pattern.compile("(?m)^(?:\\| .*+(?!\\R\\|-)|- .*(?:\\R  .*)*)");

    @Test
    void every_guard_names_a_test() throws IOException {
        assertThat(GUARD.matcher(Files.readString(PAGE)).results().map(MatchResult::group))
                .isNotEmpty()
                .filteredOn(TEST.asPredicate().negate())
                .isEmpty();
    }

    @Test
    void every_named_test_exists() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.walk(Path.of("src/test/java"))) {
            files = all.toList();
        }
        List<String> missing = new ArrayList<>();
        for (MatchResult name : TEST.matcher(Files.readString(PAGE)).results().toList()) {
            if (!isTest(name.group(1), name.group(2), files)) {
                missing.add(name.group());
            }
        }
        assertThat(missing).isEmpty();
    }

    private static boolean isTest(String className, String method, List<Path> files) throws IOException {
        Pattern declaration = Pattern.compile("(?s)@(?:Parameterized)?Test\\b.*?\\bvoid (\\w+)\\(");
        for (Path file : files) {
            if (file.endsWith(className + ".java")
                    && declaration
                            .matcher(Files.readString(file))
                            .results()
                            .anyMatch(test -> test.group(1).equals(method))) {
                return true;
            }
        }
        return false;
    }
}
