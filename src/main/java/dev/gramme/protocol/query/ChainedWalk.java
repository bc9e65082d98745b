package dev.gramme.protocol.query;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import dev.gramme.protocol.paging.ReadAhead;
import dev.gramme.protocol.paging.Reading;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Concatenates the walks of a PartiQL SELECT, which has one for each key or range of keys that it names.
 *
 * <p>Most of these end with their first step, so a step also begins the following walks. Their items count only if all
 * walks before them have ended. Otherwise they begin again later, and fewer are read in advance.
 */
final class ChainedWalk implements Walk {
    private static final int FIRST_AT_ONCE = 4;
    private static final int MAX_AT_ONCE = 32;

    /**
     * A step may begin so many walks for each one that the step before has finished. So many small walks are soon read
     * in parallel, while little is read in vain behind a long one.
     */
    private static final int GROWTH = 8;

    private record Step(Walk walk, Stream<Item> items) {}

    private final Queue<Supplier<Walk>> left;
    private @Nullable Walk unfinished;
    private int atOnce = FIRST_AT_ONCE;
    private int finished;

    ChainedWalk(List<Supplier<Walk>> walks) {
        this.left = new ArrayDeque<>(walks);
    }

    @Override
    public Reading<Stream<Item>> next(int wanted, Reservation memory) {
        if (unfinished != null && !unfinished.isOver()) {
            return unfinished.next(wanted, memory);
        }
        if (left.isEmpty()) {
            return Reading.of(Stream.empty());
        }
        // If one item is wanted and most of the keys are missing, beginning only that many walks would read the keys
        // one by one. So each walk that has finished allows one more.
        List<Walk> walks = left.stream()
                .limit(Math.min(atOnce, wanted + finished))
                .map(Supplier::get)
                .toList();
        // A walk that was begun in advance may fail, although the page may never need it. So its failure only ends this
        // step, and is reported if it recurs when that walk is the first.
        ReadAhead<Step> steps = new ReadAhead<>(memory, failure -> true);
        for (Walk walk : walks) {
            // Only the first walk is sure to be used, so it may fill the page. The others get an equal part each.
            int share = steps.size() == 0 ? wanted : Math.ceilDiv(wanted, walks.size());
            steps.add(charged -> walk.next(share, charged).map(items -> new Step(walk, items)));
        }
        return steps.results().map(this::take);
    }

    private Stream<Item> take(List<Step> steps) {
        List<Step> taken = new ArrayList<>();
        int finishedBefore = finished;
        for (Step step : steps) {
            left.remove();
            taken.add(step);
            if (!step.walk.isOver()) {
                unfinished = step.walk;
                break;
            }
            finished++;
        }
        atOnce = Math.clamp((long) GROWTH * (finished - finishedBefore), 1, MAX_AT_ONCE);
        return taken.stream().flatMap(Step::items);
    }

    @Override
    public boolean isOver() {
        return left.isEmpty() && (unfinished == null || unfinished.isOver());
    }
}
