package dev.gramme.it.torture.soak;

import java.util.Base64;
import java.util.Random;
import java.util.SplittableRandom;

/** Values that a node can't compress, and that a reader can check by the number of their item. */
final class Payloads {
    private static final String NOISE = noise();

    private Payloads() {}

    private static String noise() {
        byte[] bytes = new byte[3 << 20];
        new Random(1).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    static String of(int number, int bytes) {
        int start = new SplittableRandom(number).nextInt(NOISE.length() - bytes);
        return NOISE.substring(start, start + bytes);
    }
}
