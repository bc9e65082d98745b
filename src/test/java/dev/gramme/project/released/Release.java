package dev.gramme.project.released;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The released versions, with their fixtures in {@code src/test/resources/released}. */
public enum Release {
    V0_1("8d6e875"),
    V0_2("4312e567"),
    V0_3("976330dd"),
    V0_4("70e39fcb"),
    V0_5("3c9524ec"),
    V0_6("0.6.0"),
    V0_7("0.7.0"),
    V0_8("0.8.0"),
    V0_9("0.9.0");

    /** The settings with which each released version wrote its fixtures. */
    public static final String CLUSTER = "released";

    public static final int PARTITIONS = 8;
    static final int REPLICAS = 3;

    private static final Pattern VERSION = Pattern.compile("<version>([0-9.]+)");

    /** The name of its fixtures: its version, or its commit until 0.5. */
    private final String directory;

    Release(String directory) {
        this.directory = directory;
    }

    /**
     * Returns the release before this build, which may itself be the latest one. Its nodes and programs must work with
     * this build. Of earlier releases, only the data must.
     */
    public static Release previous() {
        String own = VERSION.matcher(pom()).results().findFirst().orElseThrow().group(1);
        return Stream.of(values())
                .takeWhile(release -> !release.directory.equals(own))
                .toList()
                .getLast();
    }

    private static String pom() {
        try {
            return Files.readString(Path.of("pom.xml"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Such as "0.9". */
    public String minorVersion() {
        return name().substring(1).replace('_', '.');
    }

    /** Unpacks {@code name}.zip into {@code target}. */
    public Path unpack(String name, Path target) {
        try (ZipInputStream zip = new ZipInputStream(resource(name + ".zip"))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = target.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.createDirectories(Objects.requireNonNull(file.getParent()));
                    Files.copy(zip, file);
                }
            }
            return target;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The lines that this version listed from {@code name}.zip. */
    public List<String> lines(String name) {
        return text(name + ".txt").lines().toList();
    }

    public String text(String file) {
        try (InputStream text = resource(file)) {
            return new String(text.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private InputStream resource(String name) {
        String path = "/released/" + directory + "/" + name;
        return Objects.requireNonNull(Release.class.getResourceAsStream(path), path);
    }
}
