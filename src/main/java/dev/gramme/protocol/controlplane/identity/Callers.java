package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Objection;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.protocol.message.MemberDescriptor;
import dev.gramme.protocol.message.Provenance;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The processes that have shown their provenance lately, whether they were admitted or not. */
final class Callers {

    /** Shorter disagreements are normal while an outdated node collects its witnesses. */
    private static final long DISPUTE_NANOS = 1_000_000_000L;

    private static final int MAX_CALLERS = 2 * Ring.MAX_MEMBERS;

    /**
     * @param objection of either side; empty if there is none
     * @param sinceNanos when the objections began
     */
    record Caller(
            MemberDescriptor record,
            Provenance provenance,
            Optional<Objection> objection,
            long sinceNanos,
            long heardNanos) {

        boolean isInDispute() {
            return objection.isPresent() && heardNanos - sinceNanos >= DISPUTE_NANOS;
        }
    }

    /** By boot id, because two clusters may use the same node ids. */
    private final SortedMap<Long, Caller> byRun = new TreeMap<>();

    void heard(MemberDescriptor record, Provenance provenance, Optional<Objection> objection, long nowNanos) {
        Caller before = byRun.get(record.bootId());
        if (before == null) {
            // A new process calls from this address, so an earlier one there has ended, and so has any dispute with it.
            byRun.values().removeIf(earlier -> earlier.record().bridge().equals(record.bridge()));
        }
        if (before != null || byRun.size() < MAX_CALLERS) {
            long sinceNanos = before == null || before.objection().isEmpty() ? nowNanos : before.sinceNanos();
            byRun.put(record.bootId(), new Caller(record, provenance, objection, sinceNanos, nowNanos));
        }
    }

    void expire(long nowNanos) {
        byRun.values().removeIf(caller -> nowNanos - caller.heardNanos() > MemberWarnings.REMEMBERED_NANOS);
    }

    @Nullable
    Caller of(long bootId) {
        return byRun.get(bootId);
    }

    Stream<Caller> all() {
        return byRun.values().stream();
    }
}
