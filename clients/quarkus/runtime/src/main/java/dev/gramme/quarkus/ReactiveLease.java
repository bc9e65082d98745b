package dev.gramme.quarkus;

import dev.gramme.client.Lease;
import dev.gramme.quarkus.runtime.CallerContext;
import io.smallrye.mutiny.Uni;
import java.time.Duration;

/** A {@link Lease} whose calls return a {@link Uni}. Release it with {@code eventually(lease::release)}. */
public class ReactiveLease {
    private final Lease lease;

    ReactiveLease(Lease lease) {
        this.lease = lease;
    }

    public Duration remaining() {
        return lease.remaining();
    }

    public Uni<Boolean> renew() {
        return CallerContext.uni(lease::renewAsync);
    }

    public Uni<Void> release() {
        return CallerContext.uni(lease::closeAsync);
    }
}
