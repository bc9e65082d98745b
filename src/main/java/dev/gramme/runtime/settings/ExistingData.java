package dev.gramme.runtime.settings;

import dev.gramme.storage.directory.DataDirectory;
import java.nio.file.Path;
import java.util.OptionalInt;

/** The settings that a data directory has fixed, for commands that choose their defaults before the node starts. */
public final class ExistingData {
    private ExistingData() {}

    /** Empty for a new directory, and for one that can't be read, which the start then explains. */
    public static OptionalInt partitions(NodeConfig config) {
        return DataDirectory.partitionsOf(Path.of(config.get(Settings.DATA)));
    }
}
