package dev.gramme.http.dynamodb;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.http.AuditLog;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.catalogue.TableChanges;
import dev.gramme.http.dynamodb.request.Call;
import dev.gramme.http.dynamodb.request.Replies;
import dev.gramme.model.access.Permission;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.TableBuckets;
import dev.gramme.model.table.UsedTables;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.catalogue.AbsentMembers;
import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.protocol.query.StoredTable;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The catalogue of DynamoDB tables. Each table is a bucket, named by {@link TableBuckets}, and its definition is JSON
 * among that bucket's properties. Every node has the properties of all buckets, so finding a table needs no request to
 * another node.
 *
 * <p>Creating, updating and deleting a table needs the nodes' agreement, through {@link TableChanges}.
 *
 * <p>Access keys and bucket properties are exchanged together. So {@code keys.compare}, which synchronises this node
 * with a majority or with all members, serves here both to confirm an access key and to spread or fetch tables.
 */
@Singleton
class Tables {
    private static final String LAST_CHANGE = "LastChange";

    private final Buckets buckets;
    private final AccessKeys keys;
    private final AuditLog auditLog;

    /** By the name of the bucket, so that no request parses a definition. */
    private final Map<String, StoredTable> parsed = new ConcurrentHashMap<>();

    /** The size of {@link #parsed} after outdated entries were last removed. */
    private volatile int parsedAndCurrent;

    Tables(Buckets buckets, AccessKeys keys, AuditLog auditLog) {
        this.buckets = buckets;
        this.keys = keys;
        this.auditLog = auditLog;
    }

    /** Returns the table as this node knows it, or null. */
    @Nullable
    StoredTable find(String name) {
        return new UsedTables().find(name, buckets.catalogue(), this::in);
    }

    /** As {@link #find(String)}, for a call that fails without the table. {@link #confirmed} checks a miss. */
    @Nullable
    StoredTable find(Call call, String name) {
        return call.tables().find(name, buckets.catalogue(), this::in);
    }

    /** For operations on items. Only a client with some permission for the table learns whether it exists. */
    StoredTable require(Call call, String name) {
        call.requireToSee(name);
        StoredTable table = find(call, name);
        if (table == null) {
            OperationOutcomes.failsIn(call.http(), List.of(name));
            throw new Refusal(Refusal.Kind.NOT_FOUND, "Requested resource not found");
        }
        return table;
    }

    /** Replaces the answer or the error of a call if it rests on an outdated table, or on a wrong miss. */
    <T> Uni<T> confirmed(Call call, Uni<T> answer) {
        return answer.onItemOrFailure().transformToUni((result, failure) -> {
            if (failure != null) {
                call.noteFailure();
            }
            try {
                call.tables().requireLive(buckets.catalogue());
            } catch (Refusal deleted) {
                // If it were thrown, Mutiny would combine it with the failure.
                return Uni.createFrom().failure(deleted);
            }
            Uni<T> asItWas = failure == null
                    ? Uni.createFrom().item(result)
                    : Uni.createFrom().failure(failure);
            return afterConfirmingMisses(call, asItWas);
        });
    }

    /** Subscribes to {@code next} once a majority has confirmed the call's misses so far. */
    <T> Uni<T> afterConfirmingMisses(Call call, Uni<T> next) {
        List<String> missing = call.tables().takeMissing();
        return missing.isEmpty() ? next : confirmMissing(missing).chain(() -> next);
    }

    /** This node may have been away when a table was created. SDKs retry both refusals, unlike "not found". */
    private Uni<?> confirmMissing(List<String> names) {
        return catchUp().invoke(() -> {
            if (names.stream().anyMatch(name -> find(name) != null)) {
                throw new Refusal(
                        Refusal.Kind.UNAVAILABLE,
                        "This node has only just heard of a table of this request: try again");
            }
        });
    }

    /** For operations that change a table. */
    StoredTable requireByName(String name) {
        return required(find(name), notFound(name));
    }

    /** For operations that read a table's definition. */
    StoredTable requireByName(Call call, String name) {
        return require(call, name, notFound(name));
    }

    static String notFound(String name) {
        return "Requested resource not found: Table: " + name + " not found";
    }

    StoredTable require(Call call, String name, String otherwise) {
        return required(find(call, name), otherwise);
    }

    private static StoredTable required(@Nullable StoredTable table, String otherwise) {
        if (table == null) {
            throw new Refusal(Refusal.Kind.NOT_FOUND, otherwise);
        }
        return table;
    }

    /** Whether the cluster remembers a table of this name, also a deleted one. */
    boolean remembers(String name) {
        return !buckets.catalogue()
                .list(Catalogue.Kind.ANY, TableBuckets.prefix(name), 1)
                .isEmpty();
    }

    /** By their names. */
    SortedMap<String, StoredTable> all() {
        return containing("");
    }

    /** Returns the tables whose definitions contain a text, by their names. The others are not parsed. */
    SortedMap<String, StoredTable> containing(String text) {
        SortedMap<String, StoredTable> all = new TreeMap<>();
        buckets.catalogue().list(Catalogue.Kind.USED, TableBuckets.PREFIX, Integer.MAX_VALUE).stream()
                .filter(bucket ->
                        bucket.table() != null && bucket.table().text().contains(text))
                .map(this::in)
                .filter(Objects::nonNull)
                .forEach(table -> all.put(table.table().name(), table));
        return all;
    }

    /** Returns the streams of the buckets with a prefix, also ended ones, by the names of their tables and by age. */
    List<TableStream> streams(String prefix) {
        return streams(prefix, any -> true);
    }

    /** Returns a table's current or ended stream by the label in its ARN; null if this node knows none. */
    @Nullable
    TableStream stream(String name, String label) {
        return streams(TableBuckets.prefix(name), stream -> stream.label().equals(label)).stream()
                .filter(stream -> stream.table().name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private List<TableStream> streams(String prefix, Predicate<ChangeStream> isWanted) {
        List<TableStream> streams = new ArrayList<>();
        for (BucketProperties bucket : buckets.catalogue().list(Catalogue.Kind.STREAMED, prefix, Integer.MAX_VALUE)) {
            for (EndedStream ended : bucket.endedStreams()) {
                if (isWanted.test(ended.stream())
                        && Table.parse(bucket.bucket(), ended.table()) instanceof Table table) {
                    streams.add(new TableStream(bucket.bucket(), table, ended.stream(), true));
                }
            }
            if (bucket.stream() instanceof ChangeStream stream
                    && isWanted.test(stream)
                    && in(bucket) instanceof StoredTable stored) {
                streams.add(new TableStream(bucket.bucket(), stored.table(), stream, false));
            }
        }
        streams.sort(Comparator.comparing((TableStream each) -> each.table().name())
                .thenComparingLong(each -> each.stream().id()));
        return streams;
    }

    /**
     * Waits until this node knows the tables that a majority of the members know. The comparison of access keys does
     * that, because it exchanges the bucket properties too.
     */
    Uni<?> catchUp() {
        return keys.compare(/* toAll= */ false).invoke(compared -> {
            if (!compared.isMajority()) {
                throw new Refusal(
                        Refusal.Kind.UNAVAILABLE,
                        "This node's tables may be outdated: try again, or use another node. No response from: "
                                + compared.others());
            }
        });
    }

    /** Frees the definitions of changed and deleted tables, whenever the number of parsed ones has doubled. */
    private void forgetOutdated() {
        if (parsed.size() > 2 * parsedAndCurrent) {
            Catalogue all = buckets.catalogue();
            parsed.values()
                    .removeIf(known ->
                            !known.bucket().equals(all.get(known.bucket().bucket())));
            parsedAndCurrent = parsed.size();
        }
    }

    /** Returns the table that a bucket holds; null if it holds none, a deleted one, or one that can't be parsed. */
    private @Nullable StoredTable in(@Nullable BucketProperties bucket) {
        TableDefinition definition = bucket == null ? null : bucket.table();
        if (bucket == null || definition == null || definition.isDeleted()) {
            return null;
        }
        forgetOutdated();
        return parsed.compute(bucket.bucket(), (name, known) -> {
            if (known != null && known.bucket().equals(bucket)) {
                return known;
            }
            Table table = Table.parse(name, definition.text());
            return table == null ? null : new StoredTable(table, bucket, buckets.partitions());
        });
    }

    /**
     * Carries out a change of a table. Like all that needs the {@code admin} permission, it is logged, and most members
     * must confirm the client's key first.
     */
    <T> Uni<T> change(Call call, String name, Supplier<Uni<T>> change) {
        call.require(Permission.ADMIN, name, null);
        AuditLog.describe(
                call.http(),
                StoredItems.bytes(
                        Replies.object().put("operation", call.operation()).put("table", name)));
        auditLog.logWhenAnswered(call.http());
        return call.client() == null
                ? change.get()
                : keys.compare(/* toAll= */ false).chain(compared -> {
                    if (!compared.isMajority()) {
                        throw new Refusal(
                                Refusal.Kind.UNAVAILABLE,
                                "A majority of the members must confirm the access key first. No response from: "
                                        + compared.others());
                    }
                    call.requireAdminAgain(name);
                    return change.get();
                });
    }

    /** Brings the members up to date, and fails if the absent ones could take writes that a new stream never shows. */
    Uni<AbsentMembers> requireMembersForStream(String name) {
        return keys.compare(/* toAll= */ true).map(compared -> {
            AbsentMembers absent = new AbsentMembers(compared.others(), buckets.view());
            Optional<Rejection> rejection =
                    absent.rejectionOfStream(requireByName(name).bucket());
            if (rejection.isPresent()) {
                throw new Refusal(
                        Refusal.Kind.UNAVAILABLE,
                        "A new stream needs more members: " + rejection.get().reason()
                                + ". Bring them back, or follow `gramme doctor`");
            }
            return absent;
        });
    }

    /** Creates a table, unless an earlier attempt of this call has, which gave it the same id. */
    Uni<?> create(Table table) {
        return agree(table.name(), bucket -> {
            StoredTable present = in(bucket);
            if (present == null) {
                String name = TableBuckets.next(
                        table.name(),
                        table.isAlwaysWritable(),
                        buckets.all(),
                        buckets.now().wallMillis());
                return TableBuckets.properties(name, table, /* isEmpty= */ true, buckets.replicas());
            }
            if (!idOf(present.table()).equals(idOf(table))) {
                throw new Refusal(Refusal.Kind.IN_USE, "Table already exists: " + table.name());
            }
            return null;
        });
    }

    private static String idOf(Table table) {
        return table.definition().path(Table.DESCRIPTION).path("TableId").asText();
    }

    /**
     * Carries out a {@link #change} of a definition, unless an earlier attempt of this call was its last change.
     *
     * @param ifMissing the message if there is no such table
     * @param change is given a copy of the definition to change, and the table as it is
     */
    Uni<?> update(Call call, String name, String ifMissing, BiConsumer<ObjectNode, Table> change) {
        return change(
                call,
                name,
                () -> agree(name, bucket -> {
                    StoredTable before = in(bucket);
                    if (before == null) {
                        throw new Refusal(Refusal.Kind.NOT_FOUND, ifMissing);
                    }
                    if (before.table().definition().path(LAST_CHANGE).asText().equals(call.id())) {
                        return null;
                    }
                    ObjectNode definition =
                            before.table().definition().deepCopy().put(LAST_CHANGE, call.id());
                    change.accept(definition, before.table());
                    TableRules.checkDefinition(definition);
                    return TableBuckets.properties(
                            before.bucket().bucket(), Table.of(definition), /* isEmpty= */ false, buckets.replicas());
                }));
    }

    /**
     * Deletes a table, and returns it if there was one. Its items are deleted in the background.
     *
     * @param check may refuse the deletion by an exception
     */
    Uni<Optional<Table>> delete(String name, Consumer<Table> check) {
        return agree(name, bucket -> {
                    StoredTable present = in(bucket);
                    if (present == null) {
                        return null;
                    }
                    check.accept(present.table());
                    // A retired bucket is that of a deleted table.
                    return present.bucket().retired();
                })
                .map(agreed -> Optional.ofNullable(in(agreed.before())).map(StoredTable::table));
    }

    /**
     * Changes a table by compare-and-set among the nodes. {@code change} is given the table's bucket, or null if there
     * is no such table, and returns the new properties, or null to change nothing. It runs again if another change
     * comes between, so it must have no side effects.
     */
    private Uni<TableAgreement.Agreed> agree(String name, TableAgreement.Change change) {
        return TableChanges.agree(buckets, keys, TableBuckets.prefix(name), change)
                .onFailure(IllegalArgumentException.class)
                .transform(refused -> new Refusal(Refusal.Kind.LIMIT_EXCEEDED, String.valueOf(refused.getMessage())));
    }
}
