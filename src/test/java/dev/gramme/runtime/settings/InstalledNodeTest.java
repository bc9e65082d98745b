package dev.gramme.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InstalledNodeTest {
    @TempDir
    Path etc;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GRAMME_NODE_ID=n1;#GRAMME_HTTP=0.0.0.0:1                        | 127.0.0.1:8080
            GRAMME_HTTP=127.0.0.1:8080;GRAMME_HTTP = "0.0.0.0:8443"         | localhost:8443
            GRAMME_HTTP=[::]:8080;GRAMME_ADVERTISE_HTTP=outside.test:443    | localhost:8080
            GRAMME_HTTP=10.0.0.3:8080                                       | 10.0.0.3:8080
            GRAMME_HTTP=10.0.0.3:8080;GRAMME_ADVERTISE_HTTP=n3.test:8080    | n3.test:8080
            GRAMME_HTTP=10.0.0.3:8080;GRAMME_ADVERTISE=n3.test:7800         | n3.test:8080
            """)
    void commands_use_the_address_the_ca_and_the_key_of_the_service(String lines, String address) throws IOException {
        Files.writeString(etc.resolve("gramme.env"), lines.replace(";", "\r\n"));
        Path key = Files.createFile(Files.createDirectory(etc.resolve("tls")).resolve("first.key"));

        assertThat(InstalledNode.in(etc))
                .contains(new InstalledNode("https://" + address, etc.resolve("tls/ca.crt"), key));
    }

    @Test
    void a_node_that_was_installed_without_tls_is_asked_without_it() throws IOException {
        Files.writeString(etc.resolve("gramme.env"), "GRAMME_HTTP=0.0.0.0:9000");

        assertThat(InstalledNode.in(etc)).contains(new InstalledNode("http://localhost:9000", null, null));
    }

    @Test
    void there_is_none_without_valid_settings_or_without_its_key() throws IOException {
        assertThat(InstalledNode.in(etc)).isEmpty();

        Files.writeString(etc.resolve("gramme.env"), "GRAMME_HTTP=everywhere");
        assertThat(InstalledNode.in(etc)).isEmpty();

        Files.writeString(etc.resolve("gramme.env"), "GRAMME_HTTP=0.0.0.0:8080");
        Files.createDirectory(etc.resolve("tls"));
        assertThat(InstalledNode.in(etc)).isEmpty();
    }
}
