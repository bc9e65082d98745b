package dev.gramme.model.version;

import java.util.ArrayList;
import java.util.List;

/**
 * Drops the siblings that a bucket's {@link ConflictPolicy} does not keep, for {@link VersionSet#applyPolicy} and
 * {@link VersionSet#resolve}. The context still covers a dropped version, so a merge does not bring it back. A
 * <em>write</em> here is all versions with one idempotency key: a retry may have created several.
 *
 * <p><b>If the bucket keeps siblings:</b> A version is dropped if its write is known to be replaced, unless it is the
 * last one. Two versions of one write both stay until the write is replaced. So a version that a state has seen and no
 * longer holds was replaced, and {@link VersionSet#mergeAndRemember} may remember it.
 *
 * <p><b>If the last write wins:</b> Only the latest version stays. The other writes are remembered as replaced, so a
 * retry creates no new version and undoes nothing. The entry contains only the time and dot of the dropped version, so
 * that replicas that merge in different orders end with equal states. A version still counts if its write is known to
 * be replaced: it may have overridden others, which would be lost with it.
 *
 * <p>Replicas that drop versions at different times still converge under {@link VersionSet#merge}, and never drop each
 * other's last version. If the last write wins, every dropped version was overridden by a later one, and
 * {@link Version#isLaterThan} is one total order. So no replica drops the latest version that no write has replaced.
 */
final class ConflictRules {
    private ConflictRules() {}

    /** @param state with at least one sibling */
    static VersionSet keepLatest(VersionSet state) {
        List<Version> siblings = state.siblings();
        Version winner = siblings.getFirst();
        // The usual key has one version, whose write does not count as replaced, so the rest would change nothing.
        if (siblings.size() == 1
                && !state.hasResentWrites()
                && state.replaced().find(winner.content().idempotencyKey()) == null) {
            return state;
        }
        for (Version sibling : siblings) {
            winner = sibling.isLaterThan(winner) ? sibling : winner;
        }
        // A retry may have given the winner's write a second version, which was overridden or replaced and has left an
        // entry. The write itself is still current, so remove that entry.
        ReplacedWrites overridden = state.replaced().without(winner.content().idempotencyKey());
        for (Version sibling : siblings) {
            if (!VersionSet.isSameWrite(sibling, winner)
                    && !sibling.content().idempotencyKey().isEmpty()) {
                overridden = overridden.with(ReplacedWrite.of(sibling, sibling.time()));
            }
        }
        return siblings.size() == 1 && overridden.equals(state.replaced())
                ? state
                : new VersionSet(state.context(), List.of(winner), overridden);
    }

    /**
     * Drops versions whose write is known to be replaced. If none would be left, because one idempotency key was used
     * for two writes, all stay.
     */
    static VersionSet dropReplaced(VersionSet state) {
        if (state.siblings().size() < 2 || state.replaced().isEmpty()) {
            return state;
        }
        List<Version> kept = new ArrayList<>(state.siblings());
        kept.removeIf(version -> state.replaced().find(version.content().idempotencyKey()) != null);
        return kept.isEmpty() ? state : with(state, kept);
    }

    /** Keeps only the latest version of each write, so that readers do not see a retry as a sibling. */
    static VersionSet dropOlderRetries(VersionSet state) {
        if (state.siblings().size() < 2) {
            return state;
        }
        List<Version> kept = new ArrayList<>(state.siblings());
        kept.removeIf(version -> state.siblings().stream()
                .anyMatch(other -> VersionSet.isSameWrite(other, version) && other.isLaterThan(version)));
        return with(state, kept);
    }

    private static VersionSet with(VersionSet state, List<Version> kept) {
        return kept.size() == state.siblings().size() ? state : new VersionSet(state.context(), kept, state.replaced());
    }
}
