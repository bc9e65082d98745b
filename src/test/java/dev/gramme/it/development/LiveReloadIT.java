package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.testing.FreePorts;
import io.restassured.RestAssured;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./mvnw quarkus:dev} in a copy of the checkout, with the classes of this build. */
class LiveReloadIT {
    @TempDir
    private Path directory;

    @Test
    void the_request_after_an_edit_is_served_by_the_new_code_from_the_old_data() throws Exception {
        Workspace workspace = new Workspace(directory);
        for (String part : List.of("pom.xml", "src/main", "clients/java", "target/classes")) {
            workspace.copy(part);
        }
        int port = FreePorts.next();
        String key = "http://127.0.0.1:" + port + "/v1/kv/b/k";
        Path log = directory.resolve("maven.log");
        Process maven = workspace
                .maven(directory, "quarkus:dev", "-Dmaven.main.skip", "-Ddebug=false", "-Dquarkus.http.port=" + port)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            ConditionFactory soon = Awaitility.await()
                    .atMost(Duration.ofMinutes(5))
                    .failFast(() -> !maven.isAlive() || Files.readString(log).contains(" ERROR "));
            soon.until(() -> Files.readString(log).contains("Live Coding activated"));
            RestAssured.given().body("kept").put(key).then().statusCode(204);

            Path source = directory.resolve("src/main/java/dev/gramme/runtime/GrammeNode.java");
            Files.writeString(source, Files.readString(source).replace(" is up: ", " is reloaded: "));

            soon.until(() -> {
                assertThat(RestAssured.get(key).asString()).isEqualTo("kept");
                return Files.readString(log).contains("node dev is reloaded");
            });
        } catch (Exception | AssertionError e) {
            throw new AssertionError("Maven's log:\n" + Files.readString(log), e);
        } finally {
            Workspace.kill(maven);
        }
    }
}
