package dev.gramme.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Feeds a parser with generated input, as it is and mutated. The parser must answer or refuse, with work that follows
 * the size of the input. {@code -Dparser.seeds=N} sets the number of inputs, and {@code -Dparser.seed=N} the first one.
 */
public final class MutatedInput {
    private static final int SEEDS = Integer.getInteger("parser.seeds", 1_500);
    private static final int FIRST_SEED = Integer.getInteger("parser.seed", 0);
    private static final int MAX_CHARACTERS = 60_000;
    private static final long ALLOCATED_PER_BYTE = 1_000;
    private static final long ALLOCATED_ANYWAY = 1 << 20;

    private static final List<String> PIECES = List.of(
            "{",
            "}",
            "[",
            "]",
            "(",
            ")",
            ",",
            ":",
            ".",
            "\"",
            "\\",
            "/",
            "~",
            "#",
            "-",
            "+",
            " ",
            "\n",
            "\0",
            "0",
            "9",
            "e",
            "é",
            "😀",
            "\\u0000",
            "\\ud800",
            "null",
            "true",
            "{}",
            "[]",
            "\"\"",
            "1e999999999",
            "1e-2147483648",
            "1e99999999999",
            "2147483648",
            "NOT ",
            "{\"L\":[",
            "{\"a\":");

    private MutatedInput() {}

    /** @param refusal the only exception that the parser may throw */
    public static void check(
            Function<Random, String> generator, Class<? extends RuntimeException> refusal, Consumer<byte[]> parser) {
        int refused = 0;
        for (int seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            byte[] input = mutated(generator.apply(random), random);
            String shown = "seed " + seed + ", " + input.length + " bytes: "
                    + new String(input, 0, Math.min(input.length, 500), StandardCharsets.UTF_8);
            refused += isRefused(parser, input, refusal, shown) ? 1 : 0;
            // The first run has loaded the classes.
            assertThat(Allocations.bytesOf(() -> isRefused(parser, input, refusal, shown)))
                    .as("bytes allocated for %s", shown)
                    .isLessThan(ALLOCATED_ANYWAY + ALLOCATED_PER_BYTE * input.length);
        }
        assertThat(refused).as("refused inputs").isBetween(SEEDS / 20, SEEDS - SEEDS / 20);
    }

    private static boolean isRefused(Consumer<byte[]> parser, byte[] input, Class<?> refusal, String shown) {
        try {
            parser.accept(input);
            return false;
        } catch (RuntimeException | StackOverflowError | AssertionError e) {
            if (refusal.isInstance(e)) {
                return true;
            }
            throw new AssertionError(shown, e);
        }
    }

    @SafeVarargs
    public static <T> T oneOf(Random random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static byte[] mutated(String valid, Random random) {
        String text = valid;
        for (int changes = random.nextBoolean() ? 0 : 1 + random.nextInt(3); changes > 0; changes--) {
            text = changed(text, random);
        }
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length > 0 && random.nextInt(20) == 0) {
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
        }
        return bytes;
    }

    private static String changed(String text, Random random) {
        int from = random.nextInt(text.length() + 1);
        int to = Math.min(text.length(), from + random.nextInt(12));
        String head = text.substring(0, from);
        String piece = PIECES.get(random.nextInt(PIECES.size()));
        int times = 1 << random.nextInt(13);
        String result = switch (random.nextInt(7)) {
            case 0 -> head;
            case 1 -> head + text.substring(to);
            case 2 -> head + piece + text.substring(to);
            case 3 -> head + piece.repeat(times) + text.substring(from);
            case 4 -> head + text.substring(from, to).repeat(times) + text.substring(to);
            default -> nested(text, from, times);
        };
        return result.length() > MAX_CHARACTERS ? text : result;
    }

    /** Repeats the next brackets, with what lies between them and the brackets within, around themselves. */
    private static String nested(String text, int from, int times) {
        int open = next(text, from, "([{");
        int inner = next(text, open + 1, "([{");
        int close = closing(text, open);
        if (close == text.length()) {
            return text;
        }
        int start = inner < close ? inner : open + 1;
        int end = inner < close ? closing(text, inner) + 1 : close;
        int most = Math.min(times, MAX_CHARACTERS / (close - open + 1));
        return text.substring(0, open)
                + text.substring(open, start).repeat(most)
                + text.substring(start, end)
                + text.substring(end, close + 1).repeat(most)
                + text.substring(close + 1);
    }

    private static int next(String text, int from, String signs) {
        int at = Math.min(from, text.length());
        while (at < text.length() && signs.indexOf(text.charAt(at)) < 0) {
            at++;
        }
        return at;
    }

    private static int closing(String text, int open) {
        int depth = 0;
        for (int at = open; at < text.length(); at = next(text, at + 1, "([{}])")) {
            depth += "([{".indexOf(text.charAt(at)) >= 0 ? 1 : -1;
            if (depth == 0) {
                return at;
            }
        }
        return text.length();
    }
}
