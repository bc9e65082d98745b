package dev.gramme.sim.mutants;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.item.ItemExpiry;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.client.LocalClient;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.sim.clients.ForwardingClient;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.history.Bucket;
import java.util.List;
import java.util.function.BiConsumer;

/** Mutants whose upkeep of tables removes too many items, or too few. */
final class UpkeepMutants {
    private UpkeepMutants() {}

    private static boolean isExpiry(PutCommand command) {
        return command.action().idempotencyKey().startsWith(ItemExpiry.marked(Bytes.EMPTY));
    }

    private static PutCommand asDelete(PutCommand expiry) {
        Content delete = Content.delete().withIdempotencyKey(expiry.action().idempotencyKey());
        return new PutCommand(expiry.key(), expiry.seen(), expiry.seenTime(), delete, expiry.options())
                .withMode(expiry.mode());
    }

    /** Removes an expired item of one kind of table by a plain delete, which ignores a concurrent renewal. */
    record DeletesPlainly(boolean inStrongTables) implements Tampering {
        @Override
        public LocalClient upkeep(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    if (isExpiry(command) && Bucket.isStrong(command.key()) == inStrongTables) {
                        client.put(
                                asDelete(command),
                                (outcome, now) ->
                                        then.accept(new PutOutcome.Indeterminate(0, 2, "another command"), now));
                    } else {
                        client.put(command, then);
                    }
                }
            };
        }
    }

    /** Takes the node's own catalogue for the truth about a table's time to live. */
    static final class TrustsItsCatalogue implements Tampering {
        @Override
        public LocalClient upkeep(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void get(GetCommand command, BiConsumer<GetOutcome, Now> then) {
                    if (command.key().bucket().equals(Catalogue.AGREEMENTS)) {
                        after(
                                0,
                                now -> then.accept(
                                        GetOutcome.Read.ofStrongKey(StrongKeyMachine.versionOf(VersionSet.EMPTY), 1),
                                        now));
                    } else {
                        client.get(command, then);
                    }
                }
            };
        }
    }

    /** Lets items expire five minutes early. */
    static final class ExpiresEarly implements Tampering {
        @Override
        public LocalClient upkeep(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
                    ListCommand early = switch (command) {
                        case ListCommand.ExpiredItems items ->
                            new ListCommand.ExpiredItems(
                                    items.partition(),
                                    items.range(),
                                    items.limit(),
                                    items.attribute(),
                                    items.wallMillis() + 300_000,
                                    items.writerDelayMillis());
                        case ListCommand.DueTables due ->
                            new ListCommand.DueTables(due.partition(), due.tables(), due.wallMillis() + 300_000);
                        default -> command;
                    };
                    client.list(
                            early,
                            (outcome, now) -> then.accept(outcome, new Now(now.nanos(), now.wallMillis() + 300_000)));
                }
            };
        }
    }

    /** Finds no items in every second partition. */
    static final class SkipsPartitions implements Tampering {
        @Override
        public LocalClient upkeep(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void list(ListCommand command, BiConsumer<ListOutcome, Now> then) {
                    client.list(
                            command,
                            (outcome, now) -> then.accept(
                                    command.partition() % 2 == 1 ? new ListOutcome.Keys(List.of(), null) : outcome,
                                    now));
                }
            };
        }
    }

    /** Says that it has deleted the items of a deleted table, and leaves them. */
    static final class LeavesDeletedTables implements Tampering {
        @Override
        public LocalClient upkeep(LocalClient client) {
            return new ForwardingClient(client) {
                @Override
                public void put(PutCommand command, BiConsumer<PutOutcome, Now> then) {
                    if (TableBuckets.isOfEmptying(command.action())) {
                        after(
                                0,
                                now -> then.accept(
                                        StrongKeyMachine.found(VersionSet.EMPTY, new NodeId("any"), 1), now));
                    } else {
                        client.put(command, then);
                    }
                }
            };
        }
    }
}
