package dev.gramme.model.item;

import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.table.Refusal;
import java.util.function.Function;

/** The next thing to do for an {@link ItemCall}. Its function {@code then} may throw a {@link Refusal}. */
public sealed interface ItemStep {
    record Get(GetCommand command, Function<GetOutcome, ItemStep> then) implements ItemStep {}

    record Put(PutCommand command, Function<PutOutcome, ItemStep> then) implements ItemStep {}

    record Done(ItemResult result) implements ItemStep {}
}
