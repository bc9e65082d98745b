package dev.gramme.model.document;

import java.util.Arrays;

/**
 * Saves {@link DocumentEncoder} from storing each value twice. An encoded document begins with its JSON, so the record
 * of each value or element, called a part, can refer to an offset in that instead of repeating its text.
 *
 * <p>{@link DocumentView} {@linkplain #add adds} the offsets while it writes the JSON, and the encoder asks for them
 * part by part. Both go in nearly the same order. A text that is out of order is not found, and is then stored again.
 */
final class ShownTexts {
    private static final int NOT_FOUND = -1;

    private String[] texts = new String[16];
    private int[] places = new int[16];
    private int size;
    private int next;

    void add(String text, int place) {
        if (size == places.length) {
            texts = Arrays.copyOf(texts, 2 * size);
            places = Arrays.copyOf(places, 2 * size);
        }
        texts[size] = text;
        places[size++] = place;
    }

    /** Returns the place of a text if it is the very next one that is shown, else a negative number. */
    @SuppressWarnings("ReferenceEquality")
    int next(String text) {
        return next < size && texts[next] == text ? places[next++] : NOT_FOUND;
    }
}
