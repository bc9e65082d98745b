package dev.gramme.http.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.client.Gramme;
import dev.gramme.http.RestServer;
import dev.gramme.it.harness.ReleasedBuild;
import dev.gramme.project.released.Release;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A program that was compiled against a released client runs unchanged. If it is a {@link BiConsumer}, that part first
 * writes the program's data, always with the released client.
 */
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

    /** A new release fails to compile here until it has its programs. */
    private static List<String> programs(Release release) {
        return switch (release) {
            case V0_1, V0_2, V0_3 -> List.of();
            case V0_4 -> List.of("ProgramOfVersion04");
            case V0_5 -> List.of("ProgramOfVersion04", "ProgramOfVersion05", "MappingOfVersion05", "TimesOfVersion05");
            case V0_6 -> List.of("ProgramOfVersion04", "ProgramOfVersion05", "TimesOfVersion05", "ProgramOfVersion06");
            case V0_7 ->
                List.of(
                        "ProgramOfVersion04",
                        "ProgramOfVersion05",
                        "TimesOfVersion05",
                        "ProgramOfVersion06",
                        "ProgramOfVersion07");
            case V0_8 -> List.of("ProgramOfVersion06", "ProgramOfVersion07", "ProgramOfVersion08");
            case V0_9 ->
                List.of("ProgramOfVersion06", "ProgramOfVersion07", "ProgramOfVersion08", "ProgramOfVersion09");
        };
    }

    static List<Release> releases() throws IOException {
        return Release.toRunSince(Release.V0_4);
    }

    /** A build may take longer than the timeout of a test. */
    @BeforeAll
    static void buildReleases() throws IOException {
        releases().forEach(ReleasedBuild::server);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void the_same_class_files_see_the_same_with_both_clients(Release release) throws Exception {
        Path releasedJar = ReleasedBuild.server(release).resolve("app/gramme.jar");
        String libraries =
                classPath(releasedJar).stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
        Stream<String> sources = programs(release).stream().map(name -> "src/test/resources/client/" + name + ".java");
        String[] arguments = Stream.concat(
                        Stream.of("-proc:none", "-cp", libraries, "-d", directory.toString()), sources)
                .toArray(String[]::new);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .isZero();

        try (RestServer server = new RestServer(directory.resolve("data"));
                URLClassLoader released = loader(releasedJar);
                URLClassLoader current = loader(currentClasses())) {
            for (String program : programs(release)) {
                String expected = run(program, released, released, server.url(), "released-" + program);

                assertThat(run(program, released, current, server.url(), "current-" + program))
                        .as(program)
                        .isEqualTo(expected)
                        .contains("due=2026-02-02");
            }
        }
    }

    /** Jackson finds its modules through the context class loader. */
    private static Object start(String program, ClassLoader client) throws Exception {
        Thread.currentThread().setContextClassLoader(client);
        return client.loadClass(program).getConstructor().newInstance();
    }

    @SuppressWarnings("unchecked")
    private static String run(String program, ClassLoader writer, ClassLoader client, String url, String bucket)
            throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try {
            if (start(program, writer) instanceof BiConsumer<?, ?> data) {
                ((BiConsumer<String, String>) data).accept(url, bucket);
            }
            return ((BiFunction<String, String, String>) start(program, client)).apply(url, bucket);
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
