package dev.gramme.sim.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.dataplane.DataEffect;
import dev.gramme.protocol.message.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ScriptsTest {
    private static final Path SCRIPTS = Path.of("src/test/resources/scripts");

    static List<Path> scripts() throws IOException {
        try (Stream<Path> files = Files.list(SCRIPTS)) {
            return files.filter(file -> file.toString().endsWith(".txt"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("scripts")
    void the_cluster_does_what_the_script_says(Path file) throws IOException {
        Script expected = Script.parse(Files.readString(file));
        Script actual = expected.run();
        if (Boolean.getBoolean("scripts.rewrite")) {
            Files.writeString(file, actual.text());
        } else {
            expected.firstDifference(actual)
                    .ifPresent(diff -> fail(file + ", " + diff
                            + "(- expected, + actual) If the change is intended, run with -Dscripts.rewrite=true"));
        }
    }

    @Test
    void a_coordinator_that_does_not_name_the_owner_of_a_hint_fails_the_script() throws IOException {
        Script script = Script.parse(Files.readString(SCRIPTS.resolve("hinted-handoff.txt")));
        String diff =
                script.firstDifference(script.run(ScriptsTest::withoutHint)).orElseThrow();
        assertTrue(diff.contains("  - D: stores a hint for C") && diff.contains("  + D -> A  not owner"), diff);
    }

    private static Effect withoutHint(Effect effect) {
        return effect instanceof DataEffect.Send send && send.message() instanceof Message.ReplicaPut put
                ? new DataEffect.Send(
                        send.to(), new Message.ReplicaPut(put.id(), put.key(), put.state(), null, put.fence()))
                : effect;
    }

    @Test
    void a_difference_is_shown_with_its_line_and_its_command() {
        Script script = Script.parse("""
                key cart
                # No node has anything yet.
                show
                    A: has nothing
                    B: has "milk"
                    C: has nothing
                """);
        assertEquals("""
                line 3: show
                    A: has nothing
                  - B: has "milk"
                  + B: has nothing
                    C: has nothing
                  + D: has nothing
                """, script.firstDifference(script.run()).orElseThrow());
    }

    @Test
    void an_unknown_command_is_refused_with_its_line() {
        Script script = Script.parse("key cart\nexplode A\n");
        Exception refusal = assertThrows(IllegalArgumentException.class, () -> script.run());
        assertTrue(refusal.getMessage().startsWith("line 2: explode A: no such command"), refusal::getMessage);
    }
}
