package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.it.harness.Shell;
import io.restassured.RestAssured;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Lints, tests and installs the Maven projects under clients/, without the server's sources. Then builds applications
 * on them and runs these.
 */
@Tag("native-in-ci")
class ClientsIT {
    /** A version of its own, so that the test neither uses nor replaces installed clients. */
    private static final String VERSION =
            "0.0.0-test-" + ProcessHandle.current().pid();

    private static final Path INSTALLED = Workspace.REPOSITORY.resolve("dev/gramme");
    private static final String QUARKUS_JAR = "target/quarkus-app/quarkus-run.jar";

    @TempDir
    private static Path directory;

    private static Workspace workspace;

    @BeforeAll
    static void installClients() throws Exception {
        workspace = new Workspace(directory);
        workspace.copy("LICENSE");
        Path clients = workspace.copy("clients");
        String ofServer = Pattern.compile("<version>.*</version>")
                .matcher(Files.readString(Path.of("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group();
        try (Stream<Path> files = Files.walk(clients)) {
            for (Path pom : files.filter(file -> file.endsWith("pom.xml")).toList()) {
                assertThat(pom).content().contains(ofServer);
                Files.writeString(pom, Files.readString(pom).replace(ofServer, "<version>" + VERSION + "</version>"));
            }
        }
        assertThat(workspace.run(workspace.maven(clients, "install", "-Pchecks")))
                .contains("InjectionTest", "CacheTest", "StarterTest", "SessionsTest");
    }

    @AfterAll
    static void uninstallClients() throws Exception {
        try (Stream<Path> artifacts = Files.list(INSTALLED)) {
            for (Path artifact : artifacts.toList()) {
                Shell.run("rm", "-rf", artifact.resolve(VERSION).toString());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "'', META-INF/LICENSE",
        "'', module-info.class",
        "-sources, dev/gramme/client/Gramme.java",
        "-javadoc, dev/gramme/client/Gramme.html"
    })
    void the_client_comes_with_its_licence_sources_and_javadoc(String kind, String entry) throws IOException {
        Path file = INSTALLED.resolve("gramme-client/" + VERSION + "/gramme-client-" + VERSION + kind + ".jar");
        try (ZipFile jar = new ZipFile(file.toFile())) {
            assertThat(jar.getEntry(entry)).isNotNull();
        }
    }

    @Test
    void the_shop_passes_its_tests_and_counts_each_change_once_while_nodes_are_killed_and_paused(@TempDir Path nodes)
            throws Exception {
        Path shop = build("examples/shop");

        assertThat(shop.resolve("target/surefire-reports/shop.ShopTest.txt"))
                .content()
                .contains("Skipped: 0");
        try (ShopUnderFaults faults = new ShopUnderFaults(nodes)) {
            faults.run(shop.resolve(QUARKUS_JAR));
        }
    }

    @Test
    void the_plain_client_is_injected_without_the_extension() throws Exception {
        Path jar = build("src/test/applications/producer").resolve(QUARKUS_JAR);
        try (DevelopmentProcess node = new DevelopmentProcess(directory)) {
            workspace.run(Workspace.java(jar, "-Dgramme.client.urls=" + node.url(), "-Dgramme.client.timeout=9s"));

            assertThat(RestAssured.get(node.url() + "/v1/kv/greetings/world").asString())
                    .isEqualTo("hello");
        }
    }

    @Test
    void a_login_at_two_spring_instances_survives_a_killed_node_and_a_frozen_one(@TempDir Path nodes) throws Exception {
        Path jar = build("src/test/applications/spring-boot").resolve("target/visits-1.jar");
        try (SpringUnderFaults faults = new SpringUnderFaults(nodes)) {
            faults.run(jar);
        }
    }

    private static Path build(String name) throws Exception {
        Path project = workspace.copy(name);
        workspace.run(workspace.maven(
                project,
                "package",
                "-Dgramme.version=" + VERSION,
                "-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"));
        return project;
    }
}
