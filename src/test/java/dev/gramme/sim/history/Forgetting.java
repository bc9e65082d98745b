package dev.gramme.sim.history;

import dev.gramme.model.document.crdt.StoredChanges;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.RetryWindow;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.KeyMemory.Birth;
import dev.gramme.sim.history.KeyMemory.Copy;
import dev.gramme.sim.history.VersionLedger.KnownVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a key's bounded memory excuses one write for acting twice. That is so only if the key really had no
 * room for it. A duplicate that was hedged or resent by a node must be among the key's resent writes, so each
 * independent attempt of a client may leave only one duplicate that is not.
 */
public final class Forgetting {
    private final VersionLedger ledger;
    private final ShortenedWindows windows;
    /** Empty in the torture, which can't see what nodes store. */
    private final Map<Key, KeyMemory> memories = new HashMap<>();

    Forgetting(VersionLedger ledger, ShortenedWindows windows) {
        this.ledger = ledger;
        this.windows = windows;
    }

    public void recordStored(
            NodeId node, Key key, VersionSet before, VersionSet state, RetryWindow window, long nowNanos) {
        memories.computeIfAbsent(key, first -> new KeyMemory()).stored(node, before, state, window, nowNanos);
    }

    KeyMemory memoryOf(Key key) {
        KeyMemory memory = memories.get(key);
        return memory == null ? new KeyMemory() : memory;
    }

    /** Returns what the version's coordinator had as an owner before it made it; empty if that is unknown. */
    public VersionSet stateBefore(KnownVersion version) {
        KeyMemory memory = memories.get(version.key());
        return memory == null
                ? VersionSet.EMPTY
                : memory.birthOf(version.version().dot()).before();
    }

    /** Returns why a version may be left although a writer with this past has replaced its twin; else null. */
    public @Nullable Excuse excuseForSibling(KnownVersion left, Write write, CausalPast seen) {
        if (!ledger.isProvablySeen(left, seen)) {
            return Excuse.RETRY_FORGOTTEN;
        }
        KeyMemory memory = memories.get(left.key());
        if (memory == null) {
            return estimate(left);
        }
        List<Copy> copies = memory.versionsOf(left.version().content().idempotencyKey()).stream()
                .map(birth -> new Copy(birth.version().dot(), birth.version().time(), birth))
                .toList();
        if (copies.size() > 1 && windows.excuse(left.key(), write.name()) instanceof Excuse byClocks) {
            return byClocks;
        }
        if (copies.size() < 2 || memory.forgottenTimeFor(left.version().dot()) < earliestTime(copies)) {
            return null;
        }
        boolean isCovered = copies.stream()
                .anyMatch(copy -> copy.isResent()
                        && seen.versions().get(ledger.require(copy.dot()).number()));
        return excuse(memory, copies, isCovered, write.independentAttempts(), Long.MAX_VALUE);
    }

    /** Returns why a retry may have made a version although its node had made {@code first} before; else null. */
    public @Nullable Excuse excuseForRetry(Version first, KnownVersion retry) {
        KeyMemory memory = memories.get(retry.key());
        if (memory == null) {
            return estimate(retry);
        }
        return memory.birthOf(retry.version().dot()).forgottenTime() < first.time()
                ? windows.excuse(
                        retry.key(), retry.version().content().idempotencyKey().text())
                : Excuse.RETRY_WINDOW_OVER;
    }

    /** Returns whether a replica may have had no room for this version's write by now. */
    public boolean isOutOfWindow(KnownVersion version) {
        return Objects.requireNonNull(memories.get(version.key())).forgottenTime()
                >= version.version().time();
    }

    private @Nullable Excuse estimate(KnownVersion version) {
        return ledger.isRetryRecognised(version) ? null : Excuse.RETRY_WINDOW_OVER;
    }

    /**
     * Returns why the duplicates of a document's change may not act as one at this time; else null.
     *
     * @param contexts with which clients have written back or deleted the document
     */
    public @Nullable Excuse excuseForChange(
            Key key, String name, int attempts, List<CausalContext> contexts, long untilNanos) {
        List<Copy> copies = copiesOf(key, name);
        if (copies.size() < 2) {
            return null;
        }
        if (windows.excuse(key, name) instanceof Excuse byClocks) {
            return byClocks;
        }
        KeyMemory memory = Objects.requireNonNull(memories.get(key));
        boolean isReadApart = contexts.stream().anyMatch(read -> hasOnlySome(read, copies));
        boolean isForgottenEarly = false;
        boolean isCovered = true;
        Set<Dot> forgottenApart = new HashSet<>();
        for (Birth birth : memory.births()) {
            StoredChanges log = memory.logOf(birth);
            boolean isApart = hasOnlySome(log.context(), copies);
            for (Copy copy : copies) {
                if (birth.atNanos() <= untilNanos
                        && log.forgotten().covers(copy.dot())
                        && (isApart || isReadApart || hasRival(birth, copy.dot(), memory))) {
                    isForgottenEarly = true;
                    isCovered &= copy.isResent() || birth.isResent(copy.dot());
                    if (isApart) {
                        forgottenApart.add(copy.dot());
                    }
                }
            }
        }
        return isForgottenEarly
                ? excuse(memory, copies, isCovered && forgottenApart.size() < 2, attempts, untilNanos)
                : null;
    }

    /** Returns how many nodes have applied a change of a document. */
    public int timesApplied(Key key, String name) {
        return copiesOf(key, name).size();
    }

    private List<Copy> copiesOf(Key key, String name) {
        return memoryOf(key).copiesOf(name);
    }

    private static boolean hasOnlySome(CausalContext context, List<Copy> copies) {
        return copies.stream()
                        .map(copy -> context.covers(copy.dot()))
                        .distinct()
                        .count()
                > 1;
    }

    /** Whether a concurrent version has not forgotten the duplicate, as after a long network partition. */
    private static boolean hasRival(Birth forgetting, Dot copy, KeyMemory memory) {
        return memory.births().stream()
                .anyMatch(other -> !memory.logOf(other).forgotten().covers(copy)
                        && !memory.logOf(forgetting)
                                .context()
                                .covers(other.version().dot()));
    }

    /** @param isCovered whether the key's resent writes should have made up for what it forgot */
    private static @Nullable Excuse excuse(
            KeyMemory memory, List<Copy> copies, boolean isCovered, int attempts, long untilNanos) {
        if (memory.mayHaveEvicted(earliestTime(copies), untilNanos)) {
            return Excuse.MEMORY_EXCEEDED;
        }
        if (isCovered || copies.stream().filter(copy -> !copy.isResent()).count() > attempts) {
            return null;
        }
        return attempts > 1 ? Excuse.RETRY_WINDOW_OVER : Excuse.MEMORY_EXCEEDED;
    }

    private static long earliestTime(List<Copy> copies) {
        return copies.stream().mapToLong(Copy::time).min().orElseThrow();
    }
}
