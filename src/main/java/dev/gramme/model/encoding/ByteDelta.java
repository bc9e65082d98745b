package dev.gramme.model.encoding;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes bytes by their <em>matches</em>, the ranges that they share with a base, as rsync does (Tridgell and
 * Mackerras 1996). A delta is a sequence of steps. Each has literal bytes, and then the offset and length of a match to
 * copy from the base.
 *
 * <p>Messages and the commit log use it to carry a large state as its difference from an earlier one.
 */
public final class ByteDelta {
    /**
     * The base is sampled at one distance and the target at the other. They are coprime, so two samples meet in any
     * match that is longer than their product.
     */
    private static final int BASE_STEP = 128;

    private static final int TARGET_STEP = 7;
    private static final int SAMPLE_BYTES = 2 * Long.BYTES;
    private static final int MIN_MATCH_BYTES = 64;

    /** A delta copies at most this multiple of its base, so that a short one can't exhaust the memory. */
    private static final int MAX_COPIES = 2;

    private record Match(int targetOffset, int baseOffset, int length) {}

    private ByteDelta() {}

    /**
     * Returns null unless the delta is shorter than the target by about {@code minSavedBytes} or more.
     *
     * @param base in as many parts as the target. Each part of the target is compared only with its counterpart, so
     *     a large one need not be copied to join it with the others
     */
    public static @Nullable Bytes between(List<Bytes> base, List<Bytes> target, int minSavedBytes) {
        List<List<Match>> matches = new ArrayList<>(target.size());
        int size = 0;
        int saved = 0;
        for (int i = 0; i < target.size(); i++) {
            matches.add(sharedMatches(base.get(i).array(), target.get(i).array()));
            size += target.get(i).size() + SAMPLE_BYTES;
            saved += matches.get(i).stream()
                    .mapToInt(match -> match.length - SAMPLE_BYTES)
                    .sum();
        }
        if (saved < minSavedBytes) {
            return null;
        }
        ByteWriter out = new ByteWriter(size - saved + SAMPLE_BYTES);
        int partOffset = 0;
        for (int i = 0; i < target.size(); i++) {
            writeSteps(out, target.get(i), matches.get(i), partOffset);
            partOffset += base.get(i).size();
        }
        return out.toBytes();
    }

    /** @param partOffset where the counterpart begins in the base */
    private static void writeSteps(ByteWriter out, Bytes part, List<Match> matches, int partOffset) {
        int end = 0;
        for (Match match : matches) {
            int literal = match.targetOffset - end;
            out.count(literal).raw(part.array(), end, literal);
            out.count(partOffset + match.baseOffset).count(match.length);
            end = match.targetOffset + match.length;
        }
        out.count(part.size() - end).raw(part.array(), end, part.size() - end);
        out.count(0).count(0);
    }

    private static List<Match> sharedMatches(byte[] base, byte[] target) {
        int[] offsets = new int[4 * Integer.highestOneBit(base.length / BASE_STEP + 1)];
        for (int at = BASE_STEP; at + SAMPLE_BYTES <= base.length; at += BASE_STEP) {
            int slot = hash(base, at) & (offsets.length - 1);
            // Of equal samples, the first one begins the longest match.
            if (offsets[slot] == 0) {
                offsets[slot] = at;
            }
        }
        List<Match> matches = new ArrayList<>();
        long copiesLeft = (long) MAX_COPIES * base.length;
        int end = 0;
        for (int at = 0; at + SAMPLE_BYTES <= target.length; at = Math.max(end, at + TARGET_STEP)) {
            int from = offsets[hash(target, at) & (offsets.length - 1)];
            if (from == 0 || word(base, from) != word(target, at)) {
                // The samples miss short matches, such as the halves of a version vector in which one counter has
                // changed. Those have usually not moved, so also try the same offset.
                from = at;
                if (at + SAMPLE_BYTES > base.length || word(base, at) != word(target, at)) {
                    continue;
                }
            }
            Match match = matchAround(base, from, target, at, end);
            if (match.length > copiesLeft) {
                break;
            }
            if (match.length >= MIN_MATCH_BYTES) {
                matches.add(match);
                copiesLeft -= match.length;
                end = match.targetOffset + match.length;
            }
        }
        return matches;
    }

    /** Extends a match in both directions, but not before {@code first} in the target. */
    private static Match matchAround(byte[] base, int from, byte[] target, int at, int first) {
        int mismatch = Arrays.mismatch(base, from, base.length, target, at, target.length);
        int after = mismatch < 0 ? target.length - at : mismatch;
        int before = 0;
        while (before < Math.min(from, at - first) && base[from - before - 1] == target[at - before - 1]) {
            before++;
        }
        return new Match(at - before, from - before, before + after);
    }

    private static int hash(byte[] bytes, int at) {
        return (int) Hashes.mix(word(bytes, at) * Hashes.FNV_PRIME + word(bytes, at + Long.BYTES));
    }

    private static long word(byte[] bytes, int at) {
        return (long) ByteWriter.LONGS.get(bytes, at);
    }

    /**
     * Returns the target, which refers to the base for its long matches.
     *
     * @throws MalformedException if this is no delta for a base of that size
     */
    public static Slices apply(Slices base, Bytes delta) {
        SliceWriter out = new SliceWriter(delta.size());
        long copiesLeft = (long) MAX_COPIES * base.size();
        for (ByteReader in = new ByteReader(delta); in.remaining() > 0; ) {
            int literal = in.slice("literal bytes").remaining();
            out.raw(delta.array(), in.position() - literal, literal);
            int offset = in.count("the offset of a match", base.size());
            int length = in.count("the length of a match", (int) Math.min(copiesLeft, base.size() - offset));
            base.shareWith(out, offset, offset + length);
            copiesLeft -= length;
        }
        return out.toSlices();
    }
}
