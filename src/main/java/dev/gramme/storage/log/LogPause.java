package dev.gramme.storage.log;

import java.util.Locale;

/**
 * The reasons for which the commit log holds writes back, so that background work can catch up. The writes wait in the
 * log's queue, and are not refused. The explanations are for operators, and call a rewrite a "copy".
 */
public enum LogPause {
    /**
     * Four segments' worth of changes wait in memory for a checkpoint. With many more, writes would have to be refused.
     */
    MEMTABLES("checkpoints can't write the memtables as fast as they fill"),

    /** Too many overlapping SSTables of one file wait for a merge. Each further flush would slow its reads down. */
    MERGES("merges have fallen behind"),

    /**
     * A partition's file is being rewritten to a new file, which must also get all that is flushed to the original
     * meanwhile. Those flushes come about as fast as the rewrite copies them, so without a pause it would never end.
     */
    COPY("the copy of a partition's file has to catch up with new writes"),

    /**
     * A rewrite is freeing space, but at full speed writers would use up the rest before it ends, and then be refused.
     * The pauses end if the disk does become full, because only deletes are admitted then.
     */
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
