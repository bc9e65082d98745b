package dev.gramme.model.bucket;

import java.util.Locale;

/** The quorum that a bucket gives to requests. Of two that were set at the same time, the later constant wins. */
public enum BucketQuorum {
    SLOPPY,
    STRICT,
    LOCAL;

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
