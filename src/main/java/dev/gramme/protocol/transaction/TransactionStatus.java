package dev.gramme.protocol.transaction;

import dev.gramme.model.bucket.BucketDrop;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.protocol.codec.FieldCodec;
import dev.gramme.protocol.codec.StateCodec;
import dev.gramme.protocol.core.client.InternalClient;
import java.util.ArrayList;
import java.util.List;

/**
 * The durable state of a transaction, stored as the value of a strong key in a hidden bucket. It is <em>open</em> while
 * the coordinator locks the keys. The write that makes it <em>decided</em> is the commit, and includes all new values,
 * so that any node can finish the transaction. Once those are written it is <em>ended</em>, and stays only to answer
 * retries.
 *
 * @param digest of the request, which tells a retry from another request with the same name
 * @param attempt identifies the try of the transaction that has committed, by the id ({@link Dot}) that the version of
 *     its open status had; {@link Register#NEVER_WRITTEN} while the status is open
 * @param outcomes of the operations, for retries
 * @param releases the commands that drop the locks of a decided transaction and write its values
 */
public record TransactionStatus(
        State state, Bytes digest, Dot attempt, List<PutOutcome> outcomes, List<Release> releases) {
    /** The most bytes of returned values and error details that a status keeps for retries. */
    static final int MAX_REMEMBERED_BYTES = 4 << 10;

    /** The order of the constants is part of the stored format. */
    public enum State {
        OPEN,
        DECIDED,
        ENDED
    }

    /**
     * The command that unlocks one key and may write its new value. It names the lock by the lock's own dot.
     *
     * @param dropTime of the last drop of the key's bucket before the lock was taken; 0 for none. Only a later drop
     *     makes the command unnecessary
     */
    public record Release(Key key, Action.Release action, long dropTime) {
        public Release(Key key, Action.Release action) {
            this(key, action, /* dropTime= */ 0);
        }

        /**
         * Whether the lock has gone with its bucket, and no crash can undo that. If the name is strong again, the key's
         * owners decide instead.
         */
        boolean isLockDropped(Catalogue catalogue) {
            return catalogue.get(key.bucket()) instanceof BucketProperties bucket
                    && bucket.policy() != ConflictPolicy.STRONG
                    && bucket.drop() instanceof BucketDrop drop
                    && drop.time() > dropTime
                    && drop.phase() != BucketDrop.Phase.ANNOUNCED;
        }

        static Release withoutWrite(Key key, Dot lock) {
            return new Release(key, new Action.Release(lock, /* content= */ null));
        }
    }

    static Key keyOf(Bytes name) {
        return new Key(Catalogue.TRANSACTIONS, name);
    }

    /** Whether this is the key of a transaction status. */
    static boolean isAt(Key key) {
        return key.bucket().equals(Catalogue.TRANSACTIONS);
    }

    /** Returns the size of the new values. */
    long valueBytes() {
        return releases.stream()
                .mapToLong(release -> InternalClient.sizeBytes(release.action))
                .sum();
    }

    /** Whether it holds names of keys, values, or details of errors, which may quote those. */
    public boolean holdsClientData() {
        return !releases.isEmpty()
                || outcomes.stream().anyMatch(outcome -> switch (outcome) {
                    case PutOutcome.Written written ->
                        written.returnedValue() != null
                                && !written.returnedValue().value().isEmpty();
                    case PutOutcome.Failed failed -> !failed.detail().isEmpty();
                    case PutOutcome.Indeterminate unknown -> false;
                });
    }

    static TransactionStatus open(Bytes digest) {
        return new TransactionStatus(State.OPEN, digest, Register.NEVER_WRITTEN, List.of(), List.of());
    }

    /**
     * Returns the status to commit, with large outcomes shortened. If there is nothing to write, it is ended at once,
     * because a recovery would have nothing to finish but locks to drop.
     */
    static TransactionStatus decided(Bytes digest, Dot attempt, List<PutOutcome> outcomes, List<Release> releases) {
        List<PutOutcome> remembered = new ArrayList<>();
        int room = MAX_REMEMBERED_BYTES;
        for (PutOutcome outcome : outcomes) {
            int bytes = switch (outcome) {
                case PutOutcome.Written w ->
                    w.returnedValue() == null ? 0 : w.returnedValue().value().size();
                case PutOutcome.Failed failed -> failed.detail().length();
                case PutOutcome.Indeterminate unknown -> 0;
            };
            remembered.add(bytes <= room ? outcome : shortened(outcome));
            room -= bytes <= room ? bytes : 0;
        }
        TransactionStatus status = new TransactionStatus(State.DECIDED, digest, attempt, remembered, releases);
        return releases.stream().anyMatch(release -> release.action.content() != null) ? status : status.ended();
    }

    /**
     * Leaves out the returned value or the error's detail. An ended status stays for as long as retries may come, and
     * would otherwise keep megabytes. A retry still learns whether each operation has succeeded.
     */
    private static PutOutcome shortened(PutOutcome outcome) {
        return outcome instanceof PutOutcome.Written w
                ? new PutOutcome.Written(
                        w.dot(),
                        w.time(),
                        w.context(),
                        w.coordinator(),
                        /* acks= */ 0,
                        /* hints= */ 0,
                        /* siblings= */ 1,
                        w.expiresMillis())
                : new PutOutcome.Failed(((PutOutcome.Failed) outcome).failure(), "");
    }

    public TransactionStatus ended() {
        return new TransactionStatus(State.ENDED, digest, attempt, outcomes, List.of());
    }

    /** Reads no more than the state. */
    public static State stateOf(Content stored) {
        return State.values()[new ByteReader(stored.value()).count("a transaction's state", State.ENDED.ordinal())];
    }

    /** @param rememberedMillis how long the status stays once it has ended */
    public Content encode(long rememberedMillis, long wallMillis) {
        ByteWriter out = new ByteWriter(256)
                .count(state.ordinal())
                .varint(rememberedMillis)
                .bytes(digest);
        CommandCodec.writeDot(out, attempt).list(outcomes, outcome -> StoredOutcome.write(out, outcome));
        out.count(releases.size());
        for (Release release : releases) {
            CommandCodec.writeDot(FieldCodec.writeKey(out, release.key), release.action.lock());
            out.optional(release.action.content(), content -> StateCodec.writeContent(out, content));
        }
        // The previous release does not know this part, and no bucket is dropped until the cluster version has risen.
        if (releases.stream().anyMatch(release -> release.dropTime != 0)) {
            releases.forEach(release -> out.int64(release.dropTime));
        }
        // Only an ended status may expire: any other still decides what happens to its locks. 0 means never.
        return Content.value(out.toBytes(), "")
                .withExpiry(state == State.ENDED ? Math.max(1, wallMillis + rememberedMillis) : 0);
    }

    /**
     * A status as it is stored under its key.
     *
     * @param version the id of the stored version, on which the next write of the status is conditional
     * @param time hybrid logical time of that version
     * @param rememberedMillis how long the status stays once it has ended
     */
    public record Stored(Key key, Dot version, long time, long rememberedMillis, TransactionStatus status) {
        public static Stored decode(Key key, Version version) {
            ByteReader in = new ByteReader(version.content().value());
            in.u8("a transaction's state");
            long rememberedMillis = in.varint("the time to remember");
            Bytes digest = in.bytes("digest");
            Dot attempt = CommandCodec.readDot(in);
            List<PutOutcome> outcomes = in.list("outcomes", /* leastBytesEach= */ 1, () -> StoredOutcome.read(in));
            List<Release> releases = new ArrayList<>();
            for (int left = in.items("releases", /* leastBytesEach= */ 1); left > 0; left--) {
                Key locked = FieldCodec.readKey(in);
                Dot lock = CommandCodec.readDot(in);
                releases.add(new Release(
                        locked, new Action.Release(lock, in.flag("writes") ? StateCodec.readContent(in) : null)));
            }
            if (in.remaining() > 0) {
                releases.replaceAll(each -> new Release(each.key, each.action, in.int64("the time of a drop")));
            }
            TransactionStatus status =
                    new TransactionStatus(stateOf(version.content()), digest, attempt, outcomes, releases);
            return new Stored(key, version.dot(), version.time(), rememberedMillis, status);
        }
    }
}
