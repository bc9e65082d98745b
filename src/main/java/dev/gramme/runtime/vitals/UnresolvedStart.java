package dev.gramme.runtime.vitals;

import dev.gramme.transport.PeerStatus;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Recognises a node that has reached nobody since its start, and can't tell whether anybody is there, because names
 * don't resolve. The others may well be serving over connections that they opened earlier. If this node became ready, a
 * rolling restart would go on and cut them off too.
 *
 * <p>A peer's name that does not exist counts as a dead peer. Compose and Kubernetes create a name with its container,
 * so the first node of a cluster finds none but its own. If even its own is missing, the names have been lost.
 */
public final class UnresolvedStart {
    private final String ownHost;
    private final NameLookups names;
    private final Executor lookups;
    private final AtomicBoolean isLookingUp = new AtomicBoolean();
    private boolean hasReachedMember;
    private volatile Optional<String> problem = Optional.empty();

    /** @param ownHost of the address that this node advertises to the other members */
    public UnresolvedStart(String ownHost, NameLookups names) {
        this(ownHost, names, Thread.ofPlatform().name("gramme-own-name").daemon()::start);
    }

    UnresolvedStart(String ownHost, NameLookups names, Executor lookups) {
        this.ownHost = ownHost;
        this.names = names;
        this.lookups = lookups;
    }

    /** Takes one sample per second of the other members of the ring, whose names the transport keeps looking up. */
    void sample(Collection<PeerStatus> members) {
        hasReachedMember |= members.stream().anyMatch(member -> member.connections() > 0);
        if (hasReachedMember || members.isEmpty()) {
            problem = Optional.empty();
            return;
        }
        if (isLookingUp.compareAndSet(false, true)) {
            lookups.execute(this::lookUpOwnHost);
        }
        problem = names.failure(ownHost)
                .map(error -> error + ". It advertises that name itself. Repair DNS, or correct --advertise")
                .or(() -> members.stream()
                        .flatMap(member -> names.failure(member.address().host()).stream())
                        .filter(error -> error.contains(NameLookups.RESOLVER_FAILS))
                        .findFirst()
                        .map(error -> error + ". Repair DNS"))
                .map(text -> text + ", and restart no other member before that");
    }

    private void lookUpOwnHost() {
        try {
            names.find(ownHost);
        } catch (UnknownHostException remembered) {
            // The next sample reads it from the lookups.
        } finally {
            isLookingUp.set(false);
        }
    }

    /** The name that does not resolve and the remedy, while this node must not become ready. */
    Optional<String> problem() {
        return problem;
    }
}
