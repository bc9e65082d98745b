package dev.gramme.protocol.backup.restore;

import dev.gramme.model.document.DocumentState;
import dev.gramme.model.version.VersionSet;
import java.util.stream.Stream;

/**
 * Recognises the writes that a backup seems to have replaced, although they were made after it.
 *
 * <p>Nodes of 0.7 or earlier whose disks all go back to snapshots, and machines whose memory goes back too, mint dots
 * again that a newer backup already covers. The times reveal this, because a version is always later than those that it
 * replaces ({@link VersionSet#put}). The two states then disagree on what their dots mean, so they can't be merged.
 */
final class ReusedDots {
    private ReusedDots() {}

    /** Whether merging the backup's state would drop a later write, or a later change of a document. */
    static boolean areIn(VersionSet present, VersionSet backedUp) {
        long latestTime = backedUp.latestTime();
        return present.siblings().stream()
                .filter(version -> version.time() > latestTime)
                // A retry may be later than the version that has replaced its first attempt.
                .filter(version -> backedUp.replaced().find(version.content().idempotencyKey()) == null)
                .flatMap(version ->
                        Stream.concat(Stream.of(version.dot()), DocumentState.changesAfter(version, latestTime)))
                .anyMatch(backedUp.context()::covers);
    }
}
