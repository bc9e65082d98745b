package dev.gramme.runtime.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.StartRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The cluster key of a node: a secured one needs a real secret, and two keys are accepted while one is replaced. */
class ClusterKeyReaderTest {
    private static final Bytes FIRST = Bytes.utf8("the first secret of all nodes");
    private static final Bytes SECOND = Bytes.utf8("the second secret of all nodes");

    @TempDir
    private Path directory;

    private String first = "";
    private String second = "";

    @BeforeEach
    void write() throws IOException {
        first = Files.write(directory.resolve("cluster.key"), FIRST.array()).toString();
        second = Files.write(directory.resolve("second.key"), SECOND.array()).toString();
    }

    private static List<Bytes> keys(Map<String, String> settings) {
        return ClusterKeyReader.read(new NodeConfig(setting -> Given.of(settings.get(setting.name()), "test")));
    }

    @Test
    void a_node_with_tls_takes_the_key_beside_its_certificate_unless_another_is_named() {
        assertThat(keys(Map.of("tls", directory.toString()))).containsExactly(FIRST);
        assertThat(keys(Map.of("tls", directory.toString(), "cluster-key-file", second)))
                .containsExactly(SECOND);
    }

    @Test
    void a_node_with_tls_refuses_to_use_a_key_that_anybody_can_derive() throws IOException {
        assertThatThrownBy(() -> keys(Map.of("tls", directory.toString(), "cluster-key-file", "derived," + first)))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("anybody can derive")
                .hasMessageContaining("/dev/urandom");
        Files.delete(Path.of(first));
        assertThatThrownBy(() -> keys(Map.of("tls", directory.toString())))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining(first)
                .hasMessageContaining("/dev/urandom");
    }

    @Test
    void the_first_of_several_keys_is_used_and_the_others_are_accepted() {
        assertThat(keys(Map.of("cluster-key-file", first + "," + second))).containsExactly(FIRST, SECOND);
    }

    @Test
    void while_a_cluster_without_a_key_file_moves_to_tls_its_nodes_go_on_with_the_derived_key() {
        Bytes derived = keys(Map.of()).getFirst();

        assertThat(keys(Map.of("tls", directory.toString(), "plain-bridge", "accept")))
                .containsExactly(derived, FIRST);
        assertThat(keys(Map.of("tls", directory.toString(), "cluster-key-file", first + ",derived")))
                .containsExactly(FIRST, derived);
        assertThat(keys(Map.of("plain-bridge", "accept"))).containsExactly(derived);
    }
}
