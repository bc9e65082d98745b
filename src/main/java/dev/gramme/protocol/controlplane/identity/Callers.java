package dev.gramme.protocol.controlplane.identity;

import dev.gramme.model.ring.Ring;
import dev.gramme.model.text.Rejection;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The processes that have shown their identity report lately, whether they were admitted or not. */
final class Callers {

    /** Shorter disagreements are normal while an outdated node collects its witnesses. */
    private static final long REJECTION_NANOS = 1_000_000_000L;

    private static final int MAX_CALLERS = 2 * Ring.MAX_MEMBERS;

    /**
     * @param rejection of either side; empty if there is none
     * @param sinceNanos when the rejections began
     */
    record Caller(
            MemberDescriptor descriptor,
            IdentityReport identityReport,
            Optional<Rejection> rejection,
            long sinceNanos,
            long heardNanos) {

        boolean isRejected() {
            return rejection.isPresent() && heardNanos - sinceNanos >= REJECTION_NANOS;
        }
    }

    /** By boot id, because two clusters may use the same node ids. */
    private final SortedMap<Long, Caller> byBoot = new TreeMap<>();

    /** If a new process calls from an address, the earlier one there has ended, and so has any rejection of it. */
    void forgetPredecessorOf(MemberDescriptor descriptor) {
        if (!byBoot.containsKey(descriptor.bootId())) {
            byBoot.values().removeIf(earlier -> earlier.descriptor().bridge().equals(descriptor.bridge()));
        }
    }

    void heard(
            MemberDescriptor descriptor, IdentityReport identityReport, Optional<Rejection> rejection, long nowNanos) {
        Caller before = byBoot.get(descriptor.bootId());
        if (before != null || byBoot.size() < MAX_CALLERS) {
            long sinceNanos = before == null || before.rejection().isEmpty() ? nowNanos : before.sinceNanos();
            byBoot.put(descriptor.bootId(), new Caller(descriptor, identityReport, rejection, sinceNanos, nowNanos));
        }
    }

    void expire(long nowNanos) {
        byBoot.values().removeIf(caller -> nowNanos - caller.heardNanos() > MemberWarnings.REMEMBERED_NANOS);
    }

    @Nullable
    Caller of(long bootId) {
        return byBoot.get(bootId);
    }

    Stream<Caller> all() {
        return byBoot.values().stream();
    }
}
