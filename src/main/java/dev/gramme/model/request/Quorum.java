package dev.gramme.model.request;

import java.util.Locale;

/** The nodes whose answers count for a request. The order of the constants is part of the wire format. */
public enum Quorum {
    /** R or W nodes, among which fallbacks may take the place of owners. */
    SLOPPY,
    /** R or W owners. */
    STRICT,
    /**
     * More than half of the owners in the data centre of the asked node, whatever R and W are. Nodes understand it
     * since message format 14.
     */
    LOCAL;

    /** Whether only owners count. */
    public boolean isStrict() {
        return this != SLOPPY;
    }

    /** Returns the name that clients use. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
