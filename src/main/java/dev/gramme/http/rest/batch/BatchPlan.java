package dev.gramme.http.rest.batch;

import dev.gramme.http.Client;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.access.Permission;
import dev.gramme.model.ring.Key;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.runtime.beans.Buckets;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one {@code POST /v1/batch} after validation, in the groups in which {@link BatchJob} executes them.
 *
 * <p>An operation that is invalid, or for which the client lacks a permission, gets its error here and does not affect
 * the others. The remaining operations are collected by key, in the order of the request.
 *
 * <p>Each record has its own {@link Key} and its own list of steps. But the records that a batch writes under one key
 * form one group, so that replicas store them together.
 */
final class BatchPlan {
    /** The limit for the values of one key's records, which travel between nodes in one message. */
    private static final int MAX_TOGETHER_BYTES = 8 << 20;

    /** A valid operation, with its position in the batch. */
    record Step(int index, BatchOperation operation) {}

    /** The steps that start together, as one list for each key. Only the records of one key share a group. */
    record Group(List<List<Step>> stepsByKey) {
        int keys() {
            return stepsByKey.size();
        }
    }

    private final BatchBody body;
    private final Buckets buckets;
    private final Map<Key, List<Step>> steps = new LinkedHashMap<>();
    private final Map<Integer, Reply> refusals = new LinkedHashMap<>();
    private final Set<String> missingPermissions = new LinkedHashSet<>();
    private final Set<String> readBuckets = new LinkedHashSet<>();

    /**
     * @param options the query parameters that apply to each operation
     * @param idempotencyKey the batch's; an operation without its own gets this key, a slash and its position
     */
    BatchPlan(
            BatchBody body,
            String options,
            @Nullable String idempotencyKey,
            RoutingContext http,
            Buckets buckets,
            int maxKeyBytes) {
        this.body = body;
        this.buckets = buckets;
        String uri = KeyPathFilter.uri(http);
        Client client = Client.of(http);
        for (int i = 0; i < size(); i++) {
            try {
                BatchOperation operation =
                        BatchOperation.parse(body.operations().get(i), options, uri, buckets, maxKeyBytes, client);
                if (client != null) {
                    checkPermissions(client, operation);
                }
                if (idempotencyKey != null) {
                    operation.setIdempotencyKey(idempotencyKey + '/' + i);
                }
                if (operation.kind() == BatchOperation.Kind.GET) {
                    readBuckets.add(operation.request().key().bucket());
                }
                steps.computeIfAbsent(operation.request().key(), key -> new ArrayList<>(1))
                        .add(new Step(i, operation));
            } catch (ProblemException e) {
                refuse(i, e.problem(), uri);
            }
        }
    }

    private static void checkPermissions(Client client, BatchOperation operation) {
        Key key = operation.request().key();
        boolean isGet = operation.kind() == BatchOperation.Kind.GET;
        if (!isGet && key.bucket().equals(BackgroundDeletes.STATUSES.bucket())) {
            // This bucket holds the bulk deletes in progress, so a write to it could delete any bucket. For a single
            // request, a majority of the members first confirms the access key, and a batch has no such step.
            throw ProblemKind.RIGHT_MISSING.exception("records of background deletes can't be written in a batch");
        }
        client.require(isGet ? Permission.READ : Permission.WRITE, key.bucket(), key.name());
        if (operation.isConditional()) {
            client.require(Permission.READ, key.bucket(), key.name());
        }
    }

    private void refuse(int index, Problem problem, String uri) {
        refusals.put(index, ProblemReply.of(problem, uri));
        if (problem.kind() == ProblemKind.RIGHT_MISSING) {
            missingPermissions.add(problem.detail());
        }
    }

    BatchBody body() {
        return body;
    }

    /** The number of operations, including the refused ones. */
    int size() {
        return body.operations().size();
    }

    /** The buckets of the gets. */
    Set<String> readBuckets() {
        return readBuckets;
    }

    boolean hasGets() {
        return !readBuckets.isEmpty();
    }

    /** The answers to the operations that are invalid or not permitted, by their positions. */
    Map<Integer, Reply> refusals() {
        return refusals;
    }

    /** The distinct reasons for which operations were not permitted. */
    Set<String> missingPermissions() {
        return missingPermissions;
    }

    /**
     * Returns one group for each key, and one for all written records of a key.
     *
     * @throws ProblemException if the records of one key are too large to be stored together
     */
    List<Group> groups() {
        List<Group> groups = new ArrayList<>(steps.size());
        Map<Key, List<List<Step>>> recordsByKey = new LinkedHashMap<>();
        steps.forEach((key, ofKey) -> {
            // In a strong bucket, the owners agree on each record separately.
            if (key.isRecord() && isWritten(ofKey) && !buckets.isStrong(key.bucket())) {
                recordsByKey
                        .computeIfAbsent(new Key(key.bucket(), key.name()), first -> new ArrayList<>())
                        .add(ofKey);
            } else {
                groups.add(new Group(List.of(ofKey)));
            }
        });
        for (List<List<Step>> records : recordsByKey.values()) {
            checkSize(records);
            groups.add(new Group(records));
        }
        return groups;
    }

    private static boolean isWritten(List<Step> ofKey) {
        return ofKey.stream().anyMatch(step -> step.operation().kind() != BatchOperation.Kind.GET);
    }

    private static void checkSize(List<List<Step>> records) {
        long bytes = records.stream()
                .flatMap(List::stream)
                .mapToLong(step -> step.operation().value().size())
                .sum();
        if (records.size() > 1 && bytes > MAX_TOGETHER_BYTES) {
            String detail = "the records of one key have " + bytes + " bytes; at most " + MAX_TOGETHER_BYTES
                    + " can be stored together";
            throw ProblemKind.BATCH_TOO_LARGE.failed(detail);
        }
    }
}
