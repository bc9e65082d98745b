package dev.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class Utf8Test {
    @Test
    void different_keys_stay_different_in_an_ascii_locale() throws IOException {
        String[] garbled = {"put", "b", "caf??", "why?"};

        assertThat(Utf8.arguments(garbled, line("java", "-jar", "g.jar", "put", "b", "café", "why?")))
                .containsExactly("put", "b", "café", "why?");
        assertThat(Utf8.arguments(garbled, line("gramme", "-Xmx1g", "put", "b", "cafè", "why?")))
                .containsExactly("put", "b", "cafè", "why?");
        assertThat(Utf8.arguments(new String[] {"get", "", "??"}, line("java", "-jar", "g.jar", "get", "", "é")))
                .containsExactly("get", "", "é");
    }

    @Test
    void an_unreadable_argument_is_refused_with_a_hint_on_the_locale() throws IOException {
        assertThat(Utf8.arguments(new String[] {"get", "b", "plain"}, null)).containsExactly("get", "b", "plain");
        assertThatThrownBy(() -> Utf8.arguments(new String[] {"get", "b", "caf??"}, null))
                .hasMessageContaining("LC_ALL=C.UTF-8");
        byte[] latin = "gramme\0caf\u00e9\0".getBytes(Charset.forName("windows-1252"));
        assertThatThrownBy(() -> Utf8.arguments(new String[] {"caf\ufffd"}, latin))
                .hasMessageContaining("is not UTF-8")
                .hasMessageContaining("LC_ALL=C.UTF-8");
    }

    @Test
    @Tag("slow")
    void a_command_in_an_empty_environment_sends_and_prints_utf_8() throws Exception {
        try (FakeNode node = new FakeNode().answering(FakeNode.Reply.of(200, "crème"))) {
            Process get = inEmptyEnvironment("get", "b", "café", "-u", node.url());
            assertThat(get.getInputStream().readAllBytes()).isEqualTo("crème".getBytes(StandardCharsets.UTF_8));
            assertThat(node.uris()).containsExactly("GET /v1/kv/b/caf%C3%A9");

            node.answering(FakeNode.Reply.of(404, ""));
            Process missing = inEmptyEnvironment("get", "b", "café", "-u", node.url());
            assertThat(new String(missing.getErrorStream().readAllBytes(), StandardCharsets.UTF_8))
                    .endsWith("not found: b/café\n");
        }
    }

    private static byte[] line(String... words) {
        return (String.join("\0", words) + "\0").getBytes(StandardCharsets.UTF_8);
    }

    /**
     * Runs the program with an empty environment, as cron does. A shell passes the arguments on, because this JVM would
     * encode them in its own locale. The program's jar would set the log manager.
     */
    private static Process inEmptyEnvironment(String... arguments) throws IOException {
        StringBuilder script = new StringBuilder("exec env -i ")
                .append(Path.of(System.getProperty("java.home"), "bin", "java"))
                .append(" -XX:TieredStopAtLevel=1 -Djava.util.logging.manager=org.jboss.logmanager.LogManager")
                .append(" -cp \"$CLASSES\" dev.gramme.cli.Main");
        for (String argument : arguments) {
            script.append(" \"$(printf '");
            for (byte b : argument.getBytes(StandardCharsets.UTF_8)) {
                script.append(String.format("\\%03o", b & 0xff));
            }
            script.append("')\"");
        }
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", script.toString());
        shell.environment().put("CLASSES", System.getProperty("java.class.path"));
        return shell.start();
    }

    @Test
    void a_value_that_looks_like_an_option_of_the_virtual_machine_is_kept() throws IOException {
        assertThat(Utf8.arguments(
                        new String[] {"put", "b", "jvm", "--"},
                        line("gramme", "-Xmx512m", "put", "b", "jvm", "--", "-Xmx2g")))
                .containsExactly("put", "b", "jvm", "--", "-Xmx2g");
        assertThat(Utf8.arguments(
                        new String[] {"get", "--", "b", "caf??"},
                        line("java", "-jar", "g.jar", "get", "--", "b", "café")))
                .containsExactly("get", "--", "b", "café");
    }

    @Test
    void a_word_that_the_native_runtime_has_taken_comes_back_and_gets_the_advice_to_write_two_dashes()
            throws IOException {
        String[] arguments =
                Utf8.arguments(new String[] {"put", "b", "k"}, line("gramme", "-Xmx512m", "put", "b", "k", "-Xmx1g"));

        assertThat(arguments).containsExactly("put", "b", "k", "-Xmx1g");
        assertThat(Terminal.run(arguments).err()).contains("write -- before");
        assertThat(Utf8.arguments(new String[] {"ls", "b"}, line("gramme", "ls", "b", "-Da=b")))
                .endsWith("-Da=b");
        assertThat(Utf8.arguments(new String[] {"server"}, line("gramme", "server", "-Xmx1g")))
                .containsExactly("server");
    }
}
