package dev.gramme.protocol.backup;

import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.ring.Key;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Narrows a {@link BackupRequest} for states, so that the node reads little more of its disk than it returns. */
public sealed interface KeyFilter {
    /** Keeps the text of a request within what proxies accept. */
    int MAX_TOKENS = 200;

    /** Returns the form that {@link #parse} reads. */
    String text();

    boolean accepts(Key key);

    /** Records are stored by name, so reading them apart from the other keys saves a lookup for each. */
    enum Kind implements KeyFilter {
        ALL,
        /**
         * The keys without a sort key. A partition may have millions of records between them, so a page that has
         * skipped many ends with one of those. That bounds its work, and tells the next page where to begin. The backup
         * drops it again by {@link #accepts}.
         */
        PLAIN,
        /** The records. Their pages follow one another in the order of names. */
        RECORDS;

        @Override
        public String text() {
            return this == ALL ? "" : name().toLowerCase(Locale.ROOT);
        }

        @Override
        public boolean accepts(Key key) {
            return this == ALL || key.isRecord() == (this == RECORDS);
        }
    }

    /** @param highs the first 64 bits of the wanted keys' tokens, in the order of the ring */
    record Tokens(List<Long> highs) implements KeyFilter {
        @Override
        public String text() {
            return highs.stream().map(Long::toHexString).collect(Collectors.joining(","));
        }

        @Override
        public boolean accepts(Key key) {
            return Collections.binarySearch(highs, key.token().high(), Long::compareUnsigned) >= 0;
        }
    }

    /** Returns the order in which the pages cover the keys. */
    default Comparator<Key> order() {
        return this == Kind.RECORDS ? Key.BY_NAME : Comparator.naturalOrder();
    }

    /** @throws MalformedException with a message for the client */
    static KeyFilter parse(String text) {
        for (Kind kind : Kind.values()) {
            if (kind.text().equals(text)) {
                return kind;
            }
        }
        List<String> tokens = List.of(text.split(",", -1));
        if (tokens.size() > MAX_TOKENS || !tokens.stream().allMatch(token -> token.matches("[0-9a-f]{1,16}"))) {
            throw new MalformedException("only must be plain, records, or up to " + MAX_TOKENS
                    + " hexadecimal tokens with commas between them");
        }
        return new Tokens(tokens.stream()
                .map(token -> Long.parseUnsignedLong(token, 16))
                .distinct()
                .sorted(Long::compareUnsigned)
                .toList());
    }
}
