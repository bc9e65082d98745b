package dev.gramme.tools.location;

import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Response;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.RepeatingTask;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps two backups from writing to the same {@link S3Prefix} at once. S3 has no locks, so this is a lease: an object
 * that its holder rewrites every few seconds, and that another writer may take over when it has not changed for
 * {@link #LEASE}, by the store's clock.
 *
 * <p>Every write of the object is conditional, so only one writer can create, renew or take it. A holder that was
 * paused for longer than the lease learns of its loss from {@link #confirm}.
 */
final class S3Lock implements Location.Lock {
    static final Duration LEASE = Duration.ofSeconds(20);
    private static final int RENEWALS_PER_LEASE = 8;
    private static final long POLL_MILLIS = 500;

    private final S3Bucket bucket;
    private final String key;
    private final String holder = UUID.randomUUID().toString();
    private long writes;
    /** The ETag of this holder's last write, which is the condition for its next one. */
    private String tag = "";

    private @Nullable RepeatingTask renewals;

    private S3Lock(S3Bucket bucket, String key) {
        this.bucket = bucket;
        this.key = key;
    }

    /** Returns null if another writer holds the lock. It may take the whole lease to find out that it is gone. */
    static @Nullable S3Lock tryAcquire(S3Bucket bucket, String key, Duration lease) throws IOException {
        S3Lock lock = new S3Lock(bucket, key);
        if (!lock.write("If-None-Match", "*") && !lock.takeOver(lease)) {
            return null;
        }
        // The object exists now, so a store that honours conditions must refuse this write.
        if (lock.put("If-None-Match", "*").isOk()) {
            throw new IOException(
                    "the store of " + bucket.describe(key) + " ignores conditional writes, so two backups could"
                            + " damage each other. Upgrade it, or back up to a directory");
        }
        lock.renewals = new RepeatingTask(lease.dividedBy(RENEWALS_PER_LEASE), lock::confirm);
        return lock;
    }

    /**
     * Watches the existing lock until its holder renews it, releases it, or lets it expire. Returns whether this writer
     * holds it then.
     */
    private boolean takeOver(Duration lease) throws IOException {
        Response first = read();
        for (Response now = first; now.isOk(); now = read()) {
            if (!now.contentUtf8().equals(first.contentUtf8())) {
                return false;
            }
            if (bucket.time(now, "Last-Modified").plus(lease).isBefore(bucket.time(now, "Date"))) {
                return write("If-Match", bucket.header(now, "ETag"));
            }
            S3Bucket.pause(POLL_MILLIS);
        }
        return write("If-None-Match", "*");
    }

    private Response read() throws IOException {
        return bucket.send(HttpMethod.GET, key, request -> request, S3Bucket.NOT_FOUND);
    }

    /** Each write has other content, because the ETag is a hash of that. */
    private Response put(String condition, String value) throws IOException {
        byte[] body = Bytes.utf8(holder + " " + ++writes + "\n").array();
        return bucket.send(
                HttpMethod.PUT,
                key,
                request -> S3Bucket.withBody(request, body).header(condition, value),
                S3Bucket.PRECONDITION_FAILED,
                S3Bucket.NOT_FOUND);
    }

    /** Returns whether this writer holds the lock now. */
    private boolean write(String condition, String value) throws IOException {
        Response answer = put(condition, value);
        if (!answer.isOk()) {
            // The condition also fails after a write of its own whose answer was lost.
            answer = read();
            if (answer.contentUtf8().contains("NoSuchBucket")) {
                throw new IOException("the bucket of " + bucket.describe(key) + " does not exist. Create it first");
            }
            if (!answer.isOk() || !answer.contentUtf8().startsWith(holder)) {
                return false;
            }
        }
        tag = bucket.header(answer, "ETag");
        return true;
    }

    @Override
    public synchronized void confirm() throws IOException {
        if (!write("If-Match", tag)) {
            throw new IOException("another backup has taken " + bucket.describe(key) + " while this one was stalled");
        }
    }

    @Override
    public void close() throws IOException {
        Objects.requireNonNull(renewals).close();
        if (write("If-Match", tag)) {
            bucket.send(HttpMethod.DELETE, key, request -> request, S3Bucket.NOT_FOUND);
        }
    }
}
