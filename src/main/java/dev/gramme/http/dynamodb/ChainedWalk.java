package dev.gramme.http.dynamodb;

import dev.gramme.model.request.Reservation;
import dev.gramme.model.table.Item;
import io.smallrye.mutiny.Uni;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;

/**
 * Concatenates several walks, the asynchronous iterators from which a page of DynamoDB items is filled. A PartiQL
 * SELECT may name several partition keys, and each gets its own walk.
 */
final class ChainedWalk implements Walk {
    private final Queue<Walk> left;

    ChainedWalk(List<Walk> walks) {
        this.left = new ArrayDeque<>(walks);
    }

    @Override
    public Uni<Stream<Item>> next(int wanted, Reservation memory) {
        Walk current = left.peek();
        if (current == null) {
            return Uni.createFrom().item(Stream.empty());
        }
        return current.next(wanted, memory).invoke(() -> {
            if (current.isOver()) {
                left.remove();
            }
        });
    }

    @Override
    public boolean isOver() {
        return left.isEmpty();
    }
}
