package dev.gramme.model.document;

import java.util.Arrays;

/**
 * The places in a document's JSON at which the texts of its parts begin. So the encoded document needs to have them
 * only once. The parts are in nearly the same order as in the JSON, and a text that is out of order is not found.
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
