package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.message.Rumour;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The suspected members that still have time to refute. */
final class Suspicions {
    private final SortedMap<NodeId, Suspicion> byMember = new TreeMap<>();

    /** Returns the suspects in order of id. */
    Collection<NodeId> members() {
        return byMember.keySet();
    }

    void begin(NodeId id, Suspicion suspicion) {
        byMember.put(id, suspicion);
    }

    void end(NodeId id) {
        byMember.remove(id);
    }

    /** Adds a confirmation of a suspicion. Returns false if it changes nothing and need not be passed on. */
    boolean addConfirmation(Rumour.Accused accused) {
        Suspicion suspicion = byMember.get(accused.member());
        return suspicion != null && suspicion.confirm(accused.accuser());
    }

    /** When {@link #expired} is due next. */
    long dueNanos() {
        return byMember.values().stream().mapToLong(Suspicion::endNanos).min().orElse(Long.MAX_VALUE);
    }

    /** Returns the members that did not refute in time. */
    List<NodeId> expired(long nowNanos) {
        List<NodeId> expired = new ArrayList<>();
        byMember.forEach((id, suspicion) -> {
            if (suspicion.isExpired(nowNanos)) {
                expired.add(id);
            }
        });
        return expired;
    }

    /** Extends all deadlines, because this node was paused. */
    void extendDeadlines(long nanos) {
        byMember.values().forEach(suspicion -> suspicion.extendDeadlines(nanos));
    }
}
