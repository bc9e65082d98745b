package dev.gramme.it.measurements.sick;

import java.util.Random;

/** The kinds of request in the load. */
enum Kind {
    GET("get", 30),
    PUT("put", 25),
    STRONG_PUT("strong put", 15),
    DOCUMENT("document", 15),
    TRANSACTION("transaction", 5),
    GET_ITEM("GetItem", 10);

    final String label;
    private final int percent;

    Kind(String label, int percent) {
        this.label = label;
        this.percent = percent;
    }

    static Kind draw(Random random) {
        int left = random.nextInt(100);
        for (Kind kind : values()) {
            left -= kind.percent;
            if (left < 0) {
                return kind;
            }
        }
        throw new IllegalStateException("the shares must add up to 100");
    }
}
