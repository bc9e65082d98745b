package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Gramme;
import dev.gramme.http.RestServer;
import dev.gramme.project.released.Release;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A program that was compiled against a released client runs unchanged. */
@Tag("slow")
@Timeout(120)
class ReleasedApplicationTest {
    @TempDir
    private Path directory;

    private static Path currentClasses() throws Exception {
        return Path.of(
                Gramme.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    private List<Path> classPath(Path client) {
        Stream<Path> jackson = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(jar -> jar.matches(".*/jackson-(core|databind|annotations|datatype)-[^/]*"))
                .map(Path::of);
        return Stream.concat(Stream.of(directory, client), jackson).toList();
    }

    private URLClassLoader loader(Path client) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path each : classPath(client)) {
            urls.add(each.toUri().toURL());
        }
        return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @ParameterizedTest
    @CsvSource({"FOURTH, ProgramOfVersion04", "FIFTH, ProgramOfVersion04", "FIFTH, ProgramOfVersion05"})
    void the_same_class_files_see_the_same_with_both_clients(Release release, String program) throws Exception {
        Path releasedJar =
                release.unpack("program", directory.resolve("release")).resolve("app/gramme.jar");
        String libraries =
                classPath(releasedJar).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                libraries,
                                "-d",
                                directory.toString(),
                                "src/test/resources/client/" + program + ".java"))
                .isZero();

        try (RestServer server = new RestServer(directory.resolve("data"))) {
            String released = run(program, releasedJar, server, "released");

            assertThat(run(program, currentClasses(), server, "current"))
                    .isEqualTo(released)
                    .contains("due=2026-02-02");
        }
    }

    /** Jackson finds its modules through the context class loader. */
    @SuppressWarnings("unchecked")
    private String run(String program, Path client, RestServer server, String bucket) throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = loader(client)) {
            Thread.currentThread().setContextClassLoader(loader);
            return ((BiFunction<String, String, String>)
                            loader.loadClass(program).getConstructor().newInstance())
                    .apply(server.url(), bucket);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
