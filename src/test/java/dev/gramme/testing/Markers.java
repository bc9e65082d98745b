package dev.gramme.testing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Unique texts that a test stores and deletes, and then looks for in files. A marker counts as found if any eight
 * consecutive characters are, because stored forms cut values into pieces. Besides the raw bytes, the search expands
 * whatever looks like a compressed block, so it also sees those in a file's free space.
 */
public final class Markers {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int LENGTH = 24;
    private static final int MIN_BLOCK_BYTES = 64;
    private static final int MAX_BLOCK_BYTES = 1 << 18;

    private final Random random;
    private final Map<String, String> texts = new HashMap<>();
    private final Map<Long, String> labelsByPiece = new HashMap<>();

    public Markers(long seed) {
        this.random = new Random(seed);
    }

    /** Returns the marker with this label, which is the same each time. */
    public String of(String label) {
        return texts.computeIfAbsent(label, first -> {
            StringBuilder text = new StringBuilder();
            random.ints(LENGTH, 0, LETTERS.length()).forEach(index -> text.append(LETTERS.charAt(index)));
            ByteBuffer bytes = StandardCharsets.US_ASCII.encode(text.toString());
            IntStream.rangeClosed(0, LENGTH - Long.BYTES).forEach(at -> labelsByPiece.put(bytes.getLong(at), label));
            return text.toString();
        });
    }

    public Set<String> labels() {
        return texts.keySet();
    }

    /** Returns, by the label of each marker that is found, the files that have it. Files may come and go meanwhile. */
    public SortedMap<String, SortedSet<String>> findIn(Path directory) throws IOException {
        SortedMap<String, SortedSet<String>> found = new TreeMap<>();
        for (Path file : filesIn(directory)) {
            try {
                for (String label : findIn(Files.readAllBytes(file))) {
                    found.computeIfAbsent(label, first -> new TreeSet<>())
                            .add(directory.relativize(file).toString());
                }
            } catch (NoSuchFileException deleted) {
                continue;
            }
        }
        return found;
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        List<Path> files = new ArrayList<>();
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                files.addAll(Files.isDirectory(entry) ? filesIn(entry) : List.of(entry));
            }
        }
        // Opening the lock would release it, if this process holds it.
        files.removeIf(file -> file.endsWith("lock"));
        return files;
    }

    public Set<String> findInPlain(byte[] bytes) {
        Set<String> labels = new TreeSet<>();
        search(bytes, bytes.length, labels);
        return labels;
    }

    private Set<String> findIn(byte[] bytes) {
        Set<String> labels = findInPlain(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        byte[] block = new byte[bytes.length < MIN_BLOCK_BYTES ? 0 : MAX_BLOCK_BYTES];
        for (int at = 0; block.length > 0 && at + Long.BYTES < bytes.length; at++) {
            int length = in.getInt(at);
            if (length >= MIN_BLOCK_BYTES
                    && length <= MAX_BLOCK_BYTES
                    && expands(bytes, at + Integer.BYTES, block, length)) {
                search(block, length, labels);
            }
        }
        return labels;
    }

    /** LZF: a control byte below 32 precedes literals, and any other describes a copy of earlier output. */
    private static boolean expands(byte[] in, int start, byte[] out, int length) {
        int at = start;
        for (int size = 0; size < length; ) {
            if (at + 3 > in.length || in[at] == 0 && in[at + 1] == 0 && in[at + 2] == 0 && size == 0) {
                return false;
            }
            int control = in[at++] & 0xFF;
            int count = control < 32 ? control + 1 : 2 + (control >> 5) + (control >> 5 == 7 ? in[at++] & 0xFF : 0);
            int from = control < 32 ? at : size - 1 - ((control & 31) << 8) - (in[at++] & 0xFF);
            if (size + count > length || from < 0 || (control < 32 && at + count > in.length)) {
                return false;
            }
            for (int i = 0; i < count; i++) {
                out[size++] = (control < 32 ? in : out)[from + i];
            }
            at += control < 32 ? count : 0;
        }
        return true;
    }

    private void search(byte[] bytes, int length, Set<String> labels) {
        long piece = 0;
        for (int at = 0, letters = 0; at < length; at++) {
            piece = piece << Byte.SIZE | (bytes[at] & 0xFF);
            letters = bytes[at] >= 'A' ? letters + 1 : 0;
            if (letters >= Long.BYTES && labelsByPiece.get(piece) instanceof String label) {
                labels.add(label);
            }
        }
    }
}
