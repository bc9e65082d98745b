package dev.gramme.it.harness;

import dev.gramme.project.released.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The released versions. Their own classes, and those that Quarkus generated for them, are kept as fixtures; the
 * libraries come from this build. A released version runs on the JVM even if this build is a native binary.
 *
 * <p>A library with a newer version replaces the older one. If a released version ever fails with a newer library,
 * add the old one to the fixture.
 */
public final class ReleasedBuild {
    private static final Path LIBRARIES = Path.of("target/quarkus-app/lib");

    private ReleasedBuild() {}

    /** Unpacks the program below {@code directory}. */
    public static Program.Build unpack(Release release, Path directory) throws IOException {
        release.unpack("program", directory);
        for (String library : librariesIn(directory)) {
            Path wanted = directory.resolve(library);
            Files.createDirectories(Objects.requireNonNull(wanted.getParent()));
            Files.copy(ofThisBuild(Path.of(library)), wanted);
        }
        return new Program.Build(
                directory.resolve("quarkus-run.jar"), Program.own().javaFlags());
    }

    /** The fixture's list leaves out Netty's native libraries, but TLS needs one of their classes. */
    private static List<String> librariesIn(Path directory) throws IOException {
        return Files.readAllLines(directory.resolve("libraries.txt")).stream()
                .flatMap(library -> artifact(Path.of(library)).equals("io.netty.netty-transport")
                        ? Stream.of(library, library.replace("-transport-", "-transport-native-unix-common-"))
                        : Stream.of(library))
                .toList();
    }

    /** Returns the library of the same name in this build, whatever its version and directory. */
    private static Path ofThisBuild(Path library) throws IOException {
        String name = artifact(library);
        try (Stream<Path> all = Files.walk(LIBRARIES)) {
            List<Path> found =
                    all.filter(file -> artifact(file).equals(name)).sorted().toList();
            if (found.isEmpty()) {
                throw new AssertionError("the released version needs " + library
                        + ", which this build does not have: put it into program.zip of the fixtures");
            }
            return found.getFirst();
        }
    }

    private static String artifact(Path jar) {
        return String.valueOf(jar.getFileName()).replaceFirst("-[0-9].*", "");
    }
}
