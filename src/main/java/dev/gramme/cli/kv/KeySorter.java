package dev.gramme.cli.kv;

import dev.gramme.api.KeyList.ListedKey;
import dev.gramme.model.version.Bytes;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Holds back the pages of a bucket's listing to sort them, until there turn out to be too many keys for that. */
final class KeySorter {
    static final int MAX_KEYS = 10_000;

    private final List<ListedKey> held = new ArrayList<>();
    private boolean isSorting;

    KeySorter(boolean isSorting) {
        this.isSorting = isSorting;
    }

    /** Takes a page, and returns the keys that can be printed now. */
    List<ListedKey> add(List<ListedKey> page) {
        held.addAll(page);
        if (isSorting && held.size() > MAX_KEYS) {
            isSorting = false;
            System.err.printf(
                    Locale.ROOT,
                    "gramme: the keys are not sorted, because there are more than %,d. Use --prefix, or pipe them into sort%n",
                    MAX_KEYS);
        }
        return isSorting ? List.of() : release();
    }

    List<ListedKey> release() {
        if (isSorting) {
            held.sort(Comparator.comparing((ListedKey each) -> bytes(each.key(), each.keyBase64()))
                    .thenComparing(each -> bytes(each.sort(), each.sortBase64())));
        }
        List<ListedKey> released = List.copyOf(held);
        held.clear();
        return released;
    }

    private static Bytes bytes(@Nullable String text, @Nullable String base64) {
        if (text != null) {
            return Bytes.utf8(text);
        }
        return base64 == null ? Bytes.EMPTY : Bytes.of(Base64.getDecoder().decode(base64));
    }
}
