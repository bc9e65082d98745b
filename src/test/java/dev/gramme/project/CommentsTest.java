package dev.gramme.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that comments are easy to read, as far as {@link CommentRules} can tell. */
class CommentsTest {
    @Test
    void comments_have_short_lines_and_no_clauses_as_subjects() throws IOException {
        List<String> offences = new ArrayList<>();
        try (Stream<Path> files = Stream.concat(Files.walk(Path.of("src")), Files.walk(Path.of("clients")))) {
            for (Path file :
                    files.filter(f -> f.toString().endsWith(".java")).sorted().toList()) {
                offences.addAll(CommentRules.offences(file.toString(), Files.readString(file)));
            }
        }
        assertTrue(offences.isEmpty(), () -> offences.size() + " offences:\n" + String.join("\n", offences));
    }

    @Test
    void a_clause_as_subject_is_found_at_the_start_of_each_sentence() {
        assertEquals(
                List.of(
                        "A.java:1: Who joins is asked last.",
                        "A.java:3: Whatever is lost is sent again.",
                        "A.java:5: What was sent",
                        "A.java:8: Whose turn it is decides."),
                offences("""
                    /** Who joins is asked last. */
                    /**
                     * Sends messages. Whatever is lost is sent again.
                     *
                     * @param message What was sent
                     */
                    // Takes
                    // turns. Whose turn it is decides.
                    """));
    }

    @Test
    void questions_and_other_sentences_are_fine() {
        assertEquals(List.of(), offences("""
            /** What if the disk is full? Then writes fail. The node knows who is up. */
            String text = "// Who is quoted is no comment.";
            """));
    }

    @Test
    void a_long_line_is_found_in_comments_only() {
        String code = "int x = " + "1 + ".repeat(40) + "1;\n";
        assertEquals(List.of("A.java:3: 124 columns"), offences(code + "/*\n " + "word".repeat(30) + "abc\n*/\n"));
    }

    private static List<String> offences(String source) {
        return CommentRules.offences("A.java", source);
    }
}
