package dev.gramme.storage.log;

import java.util.Locale;

/** The reasons for which the commit log holds writes back. */
public enum LogPause {
    MEMTABLES("checkpoints can't write the memtables as fast as they fill"),
    MERGES("merges have fallen behind"),
    COPY("the copy of a partition's file has to catch up with new writes"),
    SPACE("the disk is nearly full, and a copy is freeing space");

    private final String explanation;

    LogPause(String explanation) {
        this.explanation = explanation;
    }

    /** The value of the label {@code reason} in the metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    String explanation() {
        return explanation;
    }
}
