package dev.gramme.model.encoding;

import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.DotRange;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a {@link CausalContext} for messages, files and clients' tokens. A context is written in two parts: its
 * version vector ({@link #writeContext}), and the dots beyond that, either one by one ({@link #writeDots}) or as ranges
 * ({@link #writeRanges}). The enclosing format decides which.
 */
public final class ContextCodec {
    /** An actor and a counter of one byte. */
    private static final int MIN_ENTRY_BYTES = 9;
    /** An actor, a counter and a length. */
    private static final int MIN_RANGE_BYTES = 10;

    private ContextCodec() {}

    /** Writes the dots beyond the context's vector one by one. */
    public static void writeDots(ByteWriter out, CausalContext context) {
        long size = 0;
        for (DotRange range : context.ranges()) {
            size += range.last() - range.first() + 1;
        }
        out.count(Math.toIntExact(size));
        for (DotRange range : context.ranges()) {
            for (long counter = range.first(); counter <= range.last(); counter++) {
                out.int64(range.actor()).varint(counter);
            }
        }
    }

    /** Writes the ranges of the same dots. */
    public static void writeRanges(ByteWriter out, CausalContext context) {
        out.count(context.ranges().size());
        for (DotRange range : context.ranges()) {
            out.int64(range.actor()).varint(range.first()).varint(range.last() - range.first());
        }
    }

    /** Returns {@code vector} with the ranges that are read. */
    public static CausalContext readRanges(ByteReader in, CausalContext vector) {
        int size = in.items("ranges of dots", MIN_RANGE_BYTES);
        if (size == 0) {
            return vector;
        }
        List<DotRange> ranges = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            long actor = in.int64("a range's actor");
            long first = in.varint("the first dot of a range");
            long last = first + in.varint("the length of a range");
            if (first < 1 || last < first) {
                throw in.malformed("a range of dots from " + first + " to " + last);
            }
            ranges.add(new DotRange(actor, first, last));
        }
        CausalContext context = vector.withRanges(ranges);
        if (!context.ranges().equals(ranges)) {
            throw in.malformed("ranges of dots that are out of order, or touch each other or the vector");
        }
        return context;
    }

    /** Returns {@code vector} with the dots that are read. */
    public static CausalContext readDots(ByteReader in, CausalContext vector) {
        int size = in.items("dots", MIN_ENTRY_BYTES);
        if (size == 0) {
            return vector;
        }
        List<Dot> dots = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            long actor = in.int64("a dot's actor");
            long counter = in.varint("a dot's counter");
            if (counter < 1) {
                throw in.malformed("a dot's counter must be 1 or more and less than 2^63");
            }
            Dot dot = new Dot(actor, counter);
            if (i > 0 && dots.getLast().compareTo(dot) >= 0) {
                throw in.malformed("dots out of order");
            }
            dots.add(dot);
        }
        CausalContext context = vector.withDots(dots);
        if (!context.vector().equals(vector)) {
            throw in.malformed("dots that are part of the vector");
        }
        return context;
    }

    /** Writes the context's vector. {@link #writeDots} writes the rest. */
    public static void writeContext(ByteWriter out, CausalContext context) {
        out.count(context.size());
        for (int i = 0; i < context.size(); i++) {
            out.int64(context.actor(i)).varint(context.counter(i));
        }
    }

    public static CausalContext readContext(ByteReader in) {
        int size = in.items("context entries", MIN_ENTRY_BYTES);
        if (size == 0) {
            return CausalContext.EMPTY;
        }
        long[] actors = new long[size];
        long[] counters = new long[size];
        for (int i = 0; i < size; i++) {
            actors[i] = in.int64("an actor");
            counters[i] = in.varint("an actor's counter");
            if (counters[i] < 1) {
                throw in.malformed("an actor's counter must be 1 or more and less than 2^63");
            }
            if (i > 0 && Long.compareUnsigned(actors[i - 1], actors[i]) >= 0) {
                throw in.malformed("actors out of order");
            }
        }
        return CausalContext.of(actors, counters);
    }
}
