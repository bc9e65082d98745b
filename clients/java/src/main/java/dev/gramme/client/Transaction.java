package dev.gramme.client;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;

/**
 * Operations on up to 100 different keys of strong buckets, of which all happen or none. Not thread-safe.
 *
 * <pre>{@code
 * gramme.transaction()
 *         .patch(accounts, "ann", Change.increment("/sum", -5).ifAtLeast("/sum", 5))
 *         .patch(accounts, "bob", Change.increment("/sum", 5))
 *         .commit();
 * }</pre>
 */
public final class Transaction {
    private final Requests requests;
    private final ArrayNode operations = Answer.JSON.createArrayNode();
    private List<Answer> answers = List.of();

    Transaction(Requests requests) {
        this.requests = requests;
    }

    /** A key as a transaction has read it. It is known once that transaction has committed. */
    public final class Read<T> {
        private final Bucket<T> bucket;
        private final String key;
        private final int index = operations.size();

        private Read(Bucket<T> bucket, String key) {
            this.bucket = bucket;
            this.key = key;
        }

        private Answer answer() {
            if (answers.isEmpty()) {
                throw new IllegalStateException("the transaction has not committed yet");
            }
            Answer answer = answers.get(index);
            if (answer.status() != 200 && !answer.isAbsent()) {
                throw new IllegalStateException(answer.describe());
            }
            return answer;
        }

        public Optional<T> value() {
            return bucket.value(key, answer());
        }

        private Operation ifUnchanged(Operation operation) {
            return answer().isAbsent()
                    ? operation.with("ifNoneMatch", "*")
                    : operation.with("ifMatch", answer().fields().path("etag").asText());
        }
    }

    public <T> Read<T> get(Bucket<T> bucket, String key) {
        Read<T> read = new Read<>(bucket, key);
        add(bucket.operation("get", key));
        return read;
    }

    public <T> Transaction put(Bucket<T> bucket, String key, T value) {
        return add(bucket.write(key, value));
    }

    /** Requires that the key has no value, and writes one. */
    public <T> Transaction create(Bucket<T> bucket, String key, T value) {
        return add(bucket.write(key, value).with("ifNoneMatch", "*"));
    }

    /** Requires that a key is still as an earlier transaction has read it, and writes it. */
    public <T> Transaction replace(Read<T> read, T value) {
        return add(read.ifUnchanged(read.bucket.write(read.key, value)));
    }

    public Transaction patch(Bucket<?> bucket, String key, Change change) {
        return add(bucket.change("patch", key, change));
    }

    public Transaction delete(Bucket<?> bucket, String key) {
        return add(bucket.operation("delete", key));
    }

    /** Requires that a document meets conditions, such as {@code Change.none().ifExists("/name")}. */
    public Transaction check(Bucket<?> bucket, String key, Change conditions) {
        return add(bucket.change("check", key, conditions));
    }

    /** Requires that a key is still as an earlier transaction has read it. */
    public Transaction check(Read<?> read) {
        return add(read.ifUnchanged(read.bucket.operation("check", read.key)));
    }

    private Transaction add(Operation operation) {
        checkOpen();
        operations.add(operation.fields().<ObjectNode>without("idempotencyKey"));
        return this;
    }

    private void checkOpen() {
        if (!answers.isEmpty()) {
            throw new IllegalStateException("the transaction has already committed: begin a new one");
        }
    }

    /**
     * Carries out the operations. Its retries act once.
     *
     * @throws ConditionFailedException if a condition does not hold, or a value does not allow its change
     */
    public void commit() {
        checkOpen();
        List<Answer> all = requests.commit(operations.toString()).split(operations.size());
        if (all.get(0).status() == Attempts.LOST) {
            throw new OutcomeUnknownException(all.get(0).describe(), "");
        }
        answers = all;
    }
}
