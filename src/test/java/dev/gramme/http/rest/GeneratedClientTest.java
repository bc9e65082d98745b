package dev.gramme.http.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.Growth;
import dev.gramme.http.RestNode;
import dev.gramme.testing.JavaScript;
import dev.gramme.testing.Prerequisites;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.vertx.core.json.JsonObject;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compiles and runs a program that uses the API with the types that {@code openapi-typescript} generates from its
 * document.
 */
@QuarkusTest
@Tag("slow")
class GeneratedClientTest {
    private static final Path SOURCES = Path.of("src/test/openapi");
    private static final Path BUILT = Path.of("target/openapi-client");

    @Inject
    RestNode node;

    @TestHTTPResource
    URL server;

    @Test
    void a_program_that_uses_every_operation_compiles_and_runs() throws Exception {
        Prerequisites.requirePrograms("node", "npm");
        node.reset();
        node.ring().plan(Growth.plan(node.ring()));
        Files.createDirectories(BUILT);
        Files.writeString(BUILT.resolve("gramme.json"), Schemas.document(server).encode());
        copySources();
        install();
        run("node", "node_modules/openapi-typescript/bin/cli.js", "gramme.json", "-o", "gramme.d.ts");
        run("node", "node_modules/typescript/bin/tsc");
        String url = server.toString().replaceAll("/$", "");
        assertTrue(run("node", "run.js", url).contains("milk n1,n2,n3,n4"));
    }

    @Test
    void the_program_uses_every_operation() throws IOException {
        String program = Files.readString(SOURCES.resolve("client.ts"));
        JsonObject paths = Schemas.document(server).getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            for (String method : paths.getJsonObject(path).fieldNames()) {
                String call = "client." + method.toUpperCase(Locale.ROOT) + "(\"" + path + '"';
                assertTrue(method.equals("parameters") || program.contains(call), call);
            }
        }
    }

    private static void copySources() throws IOException {
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.toList()) {
                Files.copy(file, BUILT.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
        }
    }

    /** Installs the packages, once for each version of the lock file. */
    private static void install() throws IOException, InterruptedException {
        Path lock = BUILT.resolve("package-lock.json");
        Path installed = BUILT.resolve("installed-lock.json");
        if (Files.exists(installed) && Files.mismatch(lock, installed) < 0) {
            return;
        }
        var npm = JavaScript.run(
                BUILT, List.of("npm", "ci", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund"));
        Prerequisites.require(npm.status() == 0, "npm can't install what the test needs:\n" + npm.printed());
        Files.copy(lock, installed, StandardCopyOption.REPLACE_EXISTING);
    }

    private static String run(String... command) throws IOException, InterruptedException {
        var ended = JavaScript.run(BUILT, List.of(command));
        assertEquals(0, ended.status(), () -> String.join(" ", command) + " failed:\n" + ended.printed());
        return ended.printed();
    }
}
