package dev.gramme.protocol.backup.restore;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDigest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.strong.RestoredVersions;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.protocol.transaction.TransactionStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a restore makes of the transactions in a backup. A backup may catch a transaction status at any stage; a
 * decided one holds all new values. Locks are not restored, so no transaction can simply continue.
 *
 * <ul>
 *   <li>An <b>ended</b> status is restored, so that a retry gets its outcome.
 *   <li>An <b>open</b> status is left out, and a retry runs the transaction.
 *   <li>A <b>decided</b> status may have reached only a minority of its replicas, and then lost against an abort. If
 *       one of its keys shows that the releases had begun, the other keys get their values from the status, which is
 *       restored as ended. Otherwise the backup has nothing of the transaction, and the status is left out.
 * </ul>
 *
 * <p>Only decided statuses and their keys are kept in memory: those of the transactions that were in flight.
 */
public final class BackedUpTransactions {
    /** The version that a decided transaction gives to one of its keys. */
    private record Write(Key statusKey, Version version) {}

    private final SortedMap<Key, List<Write>> writes = new TreeMap<>();
    /** The backup's states of the keys in {@link #writes}. */
    private final SortedMap<Key, VersionSet> states = new TreeMap<>();
    /** The decided statuses whose releases had begun. */
    private final Set<Key> committed = new HashSet<>();

    private boolean hasStatusKeys;
    private long lastCommitMillis;

    /** Returns null unless this is a well-formed transaction status. */
    private static TransactionStatus.@Nullable Stored decode(Message.KeyState keyState) {
        Version value = keyState.key().bucket().equals(Catalogue.TRANSACTIONS)
                ? keyState.state().latestValue()
                : null;
        try {
            return value == null ? null : TransactionStatus.Stored.decode(keyState.key(), value);
        } catch (MalformedException | IllegalArgumentException notWrittenByGramme) {
            return null;
        }
    }

    /** Whether this is the status of an ended transaction that may still be retried. Nodes restore no others. */
    public static boolean answersRetries(Message.KeyState keyState, long wallMillis) {
        TransactionStatus.Stored stored = decode(keyState);
        return stored != null
                && keyState.state().siblings().size() == 1
                && stored.status().equals(stored.status().ended())
                && StrongKeyMachine.versionOf(keyState.state()).content().expiresMillis() > wallMillis;
    }

    void add(Message.KeyState keyState) {
        TransactionStatus.Stored stored = decode(keyState);
        if (stored == null) {
            return;
        }
        hasStatusKeys = true;
        // Only a transaction that has written can be in the backup in part. An open one has not written yet, and one
        // without a digest only reads.
        if (stored.status().state() != TransactionStatus.State.OPEN
                && !stored.status().digest().isEmpty()) {
            lastCommitMillis = Math.max(lastCommitMillis, HybridLogicalClock.millis(stored.time()));
        }
        for (TransactionStatus.Release release : stored.status().releases()) {
            Content content = release.action().content();
            // A release without content only drops the lock of a key that the transaction does not write.
            if (content != null) {
                Dot dot = release.action().lock();
                writes.computeIfAbsent(release.key(), key -> new ArrayList<>())
                        .add(new Write(keyState.key(), new Version(dot, timeOf(dot, stored), content)));
            }
        }
    }

    /**
     * Returns the time of the version that a release writes. That is the time of the commit, unless the replaced value
     * had a later one; the write's stored outcome then has the right time.
     *
     * @param lock the id of the key's lock, which is also the dot of the new version
     */
    private static long timeOf(Dot lock, TransactionStatus.Stored stored) {
        return stored.status().outcomes().stream()
                .mapToLong(outcome -> outcome instanceof PutOutcome.Written written
                                && written.dot().equals(lock)
                        ? written.time()
                        : 0)
                .reduce(stored.time(), Math::max);
    }

    public boolean hasStatusKeys() {
        return hasStatusKeys;
    }

    /**
     * When the last transaction with writes was decided or ended, in milliseconds since the epoch; 0 if none was. Older
     * manifests do not say whether transactions ran during the backup, so the restore compares this with its beginning.
     */
    public long lastCommitMillis() {
        return lastCommitMillis;
    }

    /** Whether the backup has decided statuses. Then {@link #compare} must see all its states, in a second pass. */
    public boolean hasUnfinished() {
        return !writes.isEmpty();
    }

    /** Returns the buckets whose states {@link #compare} needs. */
    public Set<String> unfinishedBuckets() {
        return writes.keySet().stream().map(Key::bucket).collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Looks at a key for a sign that a decided transaction has written it.
     *
     * @param isOfAllMembers whether all members contributed to the backup. If so, a later version of the key is such a
     *     sign too: had the transaction not committed, it would have been aborted before that write, and the backup
     *     would show the abort
     */
    public void compare(Message.KeyState keyState, boolean isOfAllMembers) {
        for (Write write : writes.getOrDefault(keyState.key(), List.of())) {
            states.put(keyState.key(), keyState.state());
            Version found = StrongKeyMachine.versionOf(keyState.state());
            if (found.dot().equals(write.version.dot()) || (isOfAllMembers && !precedes(found, write.version))) {
                committed.add(write.statusKey);
            }
        }
    }

    /** Whether the backup's version of a key is from before the transaction's write, which it therefore lacks. */
    private static boolean precedes(Version found, Version written) {
        return !found.dot().equals(written.dot()) && RestoredVersions.writtenTime(found) < written.time();
    }

    /** Returns the state to restore for a transaction status; empty if it is left out. */
    Optional<Message.KeyState> ended(Message.KeyState keyState) {
        TransactionStatus.Stored stored = decode(keyState);
        if (stored == null) {
            return Optional.empty();
        }
        // No key shows that this transaction has committed. Unless it had ended, it may still have been aborted, so its
        // status is left out, and a retry runs it again.
        if (!committed.contains(keyState.key())) {
            return stored.status().state() == TransactionStatus.State.ENDED ? Optional.of(keyState) : Optional.empty();
        }
        Content ended =
                stored.status().ended().encode(stored.rememberedMillis(), HybridLogicalClock.millis(stored.time()));
        return Optional.of(with(keyState.key(), keyState.state(), new Version(stored.version(), stored.time(), ended)));
    }

    /** Returns the keys that lack the write of a committed transaction, with that write. */
    SortedMap<Key, Message.KeyState> completions() {
        SortedMap<Key, Message.KeyState> completed = new TreeMap<>();
        writes.forEach((key, all) -> {
            VersionSet state = states.getOrDefault(key, VersionSet.EMPTY);
            all.stream()
                    .filter(write -> committed.contains(write.statusKey))
                    .map(Write::version)
                    .max(Comparator.comparingLong(Version::time))
                    .filter(version -> precedes(StrongKeyMachine.versionOf(state), version))
                    .ifPresent(version -> completed.put(key, with(key, state, version)));
        });
        return completed;
    }

    private static Message.KeyState with(Key key, VersionSet before, Version version) {
        Register register = Register.of(before);
        VersionSet state = Register.proposed(
                register.accepted(), version, register.requests(), /* lock= */ null, /* changes= */ Bytes.EMPTY);
        return new Message.KeyState(key, StateDigest.of(state), state);
    }
}
