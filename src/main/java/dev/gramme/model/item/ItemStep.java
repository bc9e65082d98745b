package dev.gramme.model.item;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.table.Refusal;
import java.util.function.Function;

/**
 * The next thing to do for an {@link ItemCall}, a client's write of one DynamoDB item. This package does no I/O, so it
 * returns each read or write as a step. The caller executes the {@code command}, and passes the outcome to {@code then}
 * for the next step, until it gets {@link Done}. The function may throw a {@link Refusal}.
 */
public sealed interface ItemStep {
    record Get(GetCommand command, Function<GetOutcome, ItemStep> then) implements ItemStep {}

    record Put(PutCommand command, Function<PutOutcome, ItemStep> then) implements ItemStep {}

    record Done(ItemResult result) implements ItemStep {}
}
