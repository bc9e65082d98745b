package dev.gramme.project.released;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The released programs, with their fixtures in {@code src/test/resources/released}. */
public enum Release {
    FIRST("8d6e875"),
    SECOND("4312e567"),
    THIRD("976330dd"),
    FOURTH("70e39fcb"),
    FIFTH("3c9524ec");

    /** The settings with which each released program wrote its fixtures. */
    public static final String CLUSTER = "released";

    public static final int PARTITIONS = 8;
    static final int REPLICAS = 3;

    private final String commit;

    Release(String commit) {
        this.commit = commit;
    }

    public static Release latest() {
        return List.of(values()).getLast();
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

    /** The lines that this program listed from {@code name}.zip. */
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
        String path = "/released/" + commit + "/" + name;
        return Objects.requireNonNull(Release.class.getResourceAsStream(path), path);
    }
}
