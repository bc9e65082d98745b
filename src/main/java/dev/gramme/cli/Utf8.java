package dev.gramme.cli;

import dev.gramme.tools.ErrorText;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes arguments and output UTF-8 in every locale.
 *
 * <p>The JVM decodes arguments in the locale's encoding. If that is ASCII, as in cron's empty environment, {@code café}
 * and {@code cafè} both become {@code caf??} and would be the same key.
 */
final class Utf8 {
    /** The original bytes of the command line, on Linux. */
    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    /** The commands whose arguments are keys and values. */
    private static final Set<String> WITH_KEYS = Set.of("get", "put", "update", "delete", "ls", "explain");

    private Utf8() {}

    /**
     * Returns the arguments as the user typed them.
     *
     * @throws IOException if an argument is not UTF-8, or if its original bytes are unknown
     */
    static String[] arguments(String... decoded) throws IOException {
        boolean exact = "UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding"));
        for (String argument : decoded) {
            exact &= argument.indexOf('\ufffd') < 0;
        }
        // A native executable also takes words such as -Xmx1g and -Da=b for itself, wherever they stand.
        boolean isWhole = !OwnExecutable.isNative() || startOfData(List.of(decoded)) < 0;
        byte @Nullable [] commandLine = Files.isReadable(COMMAND_LINE) ? Files.readAllBytes(COMMAND_LINE) : null;
        return exact && (isWhole || commandLine == null) ? decoded : arguments(decoded, commandLine);
    }

    /**
     * Finds each argument in the raw command line, and decodes its bytes as UTF-8. Arguments are matched by their ASCII
     * characters, which survive every locale. Data that a native executable has taken for options of its own, such as a
     * key named {@code -Xmx1g}, is put back.
     *
     * @param decoded the arguments that {@code main} has received
     * @param commandLine all words, each followed by a zero byte, with the arguments last; null if the system does not
     *     provide them
     */
    static String[] arguments(String[] decoded, byte @Nullable [] commandLine) throws IOException {
        List<String> words = commandLine == null ? List.of() : words(commandLine);
        List<String> given = new ArrayList<>(List.of(decoded));
        int end = startOfData(given);
        int endInWords = end < 0 ? -1 : words.indexOf(given.get(end));
        if (endInWords >= 0) {
            given.subList(end, given.size()).clear();
            given.addAll(words.subList(endInWords, words.size()));
        }
        String[] exact = new String[given.size()];
        int at = words.size();
        for (int i = given.size() - 1; i >= 0; i--) {
            // Searches backwards, because a native executable removes the options of its virtual machine from the
            // arguments.
            do {
                at--;
            } while (at >= 0 && !asciiPart(words.get(at)).equals(asciiPart(given.get(i))));
            exact[i] = at < 0 ? ascii(given.get(i)) : decode(words.get(at).getBytes(StandardCharsets.ISO_8859_1));
        }
        return exact;
    }

    /** Returns the index from which all arguments are the user's data and never options of the VM, or -1. */
    private static int startOfData(List<String> arguments) {
        return !arguments.isEmpty() && WITH_KEYS.contains(arguments.getFirst()) ? 0 : arguments.indexOf("--");
    }

    /** Splits the command line. Each character of a word stands for one byte. */
    private static List<String> words(byte[] commandLine) {
        List<String> words = List.of(new String(commandLine, StandardCharsets.ISO_8859_1).split("\0", -1));
        // Nothing follows the last zero byte.
        return words.subList(0, words.size() - 1);
    }

    /** Removes the characters that depend on the locale's encoding, and the question marks that replace them. */
    private static String asciiPart(String word) {
        return word.replaceAll("[^\\x01-\\x7e]|\\?", "");
    }

    private static String ascii(String word) throws IOException {
        if (word.matches("[\\x00-\\x7e&&[^?]]*")) {
            return word;
        }
        throw new IOException("can't read the argument '" + word + "' in the locale's encoding, "
                + System.getProperty("sun.jnu.encoding") + ". " + ErrorText.LOCALE_REMEDY);
    }

    private static String decode(byte[] word) throws IOException {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(word))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IOException(
                    "the argument '" + new String(word, StandardCharsets.UTF_8) + "' is not UTF-8. "
                            + ErrorText.LOCALE_REMEDY + ", in the terminal or script that passes the argument",
                    e);
        }
    }

    static void output() {
        if (!System.out.charset().equals(StandardCharsets.UTF_8)) {
            System.setOut(new PrintStream(System.out, true, StandardCharsets.UTF_8));
        }
        if (!System.err.charset().equals(StandardCharsets.UTF_8)) {
            System.setErr(new PrintStream(System.err, true, StandardCharsets.UTF_8));
        }
    }
}
