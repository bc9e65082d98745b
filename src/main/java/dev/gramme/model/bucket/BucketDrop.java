package dev.gramme.model.bucket;

import dev.gramme.model.version.HybridLogicalClock;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The latest drop of a bucket, and how far it has come. The package {@code protocol.drop} explains the phases.
 *
 * <p>It is stored as a hidden {@link TaggedValue}, which stays when the name is used again. Properties with a later
 * drop, or a later phase of it, replace all others, so a member that has missed a drop brings none of them back.
 *
 * @param time the hybrid logical time at which it began, which identifies it
 * @param count how often the bucket has been dropped, this time included
 * @param fenced during {@link Phase#FENCING}, the partitions that are done
 */
public record BucketDrop(long time, int count, Phase phase, SortedSet<Integer> fenced) {
    private static final int TAG = 32;
    private static final Pattern TEXT = Pattern.compile("([0-9a-f]{16})([0-9a-f]{8})([0-4])((?:[0-9a-f]{2})*+)");

    /** Orders the properties of one bucket. Those without a drop come first. */
    static final Comparator<BucketProperties> ORDER = Comparator.comparing(
            BucketProperties::drop,
            Comparator.nullsFirst(Comparator.comparingLong(BucketDrop::time).thenComparing(BucketDrop::phase)));

    /** The order of the constants is part of the stored format. */
    public enum Phase {
        /** Requests are refused, but nothing is removed, because a crash could still undo the drop. */
        ANNOUNCED,
        /** Each node removes what it holds of the bucket, and stores no more of it. */
        SWEEPING,
        /** Besides, a purge round in each partition proves that nothing is left, and outdates all copies. */
        FENCING,
        /** Requests are still refused, but nodes no longer remove anything. */
        EMPTY,
        /** The name is free. */
        DONE
    }

    /** Returns a bucket's properties at the beginning of its drop, at about the time {@code now}: the defaults. */
    public static BucketProperties begin(BucketProperties present, long now) {
        // Backups show the time in milliseconds, so two drops must differ in these.
        long time = Math.max(now, HybridLogicalClock.firstOf(HybridLogicalClock.millis(present.time()) + 1));
        int count = present.drop() instanceof BucketDrop last ? last.count + 1 : 1;
        return new BucketDrop(time, count, Phase.ANNOUNCED, new TreeSet<>())
                .in(BucketProperties.builder(present.bucket())
                        .indexes(new Indexes(List.of(), present.indexes().wereAny()))
                        .time(time)
                        .build());
    }

    static @Nullable BucketDrop of(List<TaggedValue> tagged) {
        for (TaggedValue value : tagged) {
            if (value.tag() == TAG && TEXT.matcher(value.text()) instanceof Matcher text && text.matches()) {
                SortedSet<Integer> fenced = new TreeSet<>();
                BitSet.valueOf(HexFormat.of().parseHex(text.group(4))).stream().forEach(fenced::add);
                return new BucketDrop(
                        HexFormat.fromHexDigitsToLong(text.group(1)),
                        HexFormat.fromHexDigits(text.group(2)),
                        Phase.values()[Integer.parseInt(text.group(3))],
                        fenced);
            }
        }
        return null;
    }

    /** Returns the properties with this drop. That sets none of them, so any number of nodes may do it. */
    public BucketProperties in(BucketProperties bucket) {
        BitSet bits = new BitSet();
        fenced.forEach(bits::set);
        HexFormat hex = HexFormat.of();
        String text =
                hex.toHexDigits(time) + hex.toHexDigits(count) + phase.ordinal() + hex.formatHex(bits.toByteArray());
        BucketPropertiesBuilder changed = bucket.toBuilder();
        changed.put(new TaggedValue(TAG, /* time= */ 0, text));
        return changed.build();
    }

    public BucketDrop next() {
        return new BucketDrop(time, count, Phase.values()[phase.ordinal() + 1], new TreeSet<>());
    }

    /** Notes that more partitions are fenced, unless that phase is over. */
    public BucketDrop withFenced(Collection<Integer> partitions) {
        SortedSet<Integer> all = new TreeSet<>(fenced);
        all.addAll(partitions);
        return phase == Phase.FENCING ? new BucketDrop(time, count, phase, all) : this;
    }

    /** Whether nodes remove the bucket's data, and discard what arrives. */
    public boolean discards() {
        return phase == Phase.SWEEPING || phase == Phase.FENCING;
    }

    public long beganMillis() {
        return HybridLogicalClock.millis(time);
    }
}
