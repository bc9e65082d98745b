package dev.gramme.protocol.replica;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.document.RefusedChangeException;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Now;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.StateDeltas;
import dev.gramme.protocol.core.Effects;
import dev.gramme.protocol.core.EventContext;
import dev.gramme.protocol.core.Knob;
import dev.gramme.protocol.core.Mutation;
import dev.gramme.protocol.core.WriteId;
import dev.gramme.protocol.core.replica.WriteResult;
import dev.gramme.protocol.core.report.MetricEvent;
import dev.gramme.protocol.message.StateDelta;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's local step of a put (DeCandia et al. 2007, 4.4 and 4.5): turns the client's value and context into
 * a new version, and writes the key's new state here. The coordinator then sends that state to the other replicas.
 * Changes of documents and renewals of an expiry take the same path.
 */
final class VersionWriter {
    /**
     * A state with a register shows that the bucket is strong, although this node's catalogue does not say so yet. A
     * plain write to it would lose this node's votes.
     */
    private static final WriteResult STRONG = new WriteResult.Refused(
            Failure.UNAVAILABLE, "this node has not heard yet that the bucket is strong: try again");

    private static final Knob MAX_RANGES = new Knob("ranges in a writer's context", Version.MAX_RANGES, 1);

    private final PendingStateView stateView;
    private final HintWriter hints;
    private final StateMerger stateMerger;
    private final VersionMinter minter;
    private final DocumentWriter documents;

    VersionWriter(
            PendingStateView stateView,
            HintWriter hints,
            StateMerger stateMerger,
            VersionMinter minter,
            DocumentWriter documents) {
        this.stateView = stateView;
        this.hints = hints;
        this.stateMerger = stateMerger;
        this.minter = minter;
        this.documents = documents;
    }

    /**
     * Drops the siblings that the client's context covers and those that have expired, mints a dot, and adds the new
     * version ("update" in Almeida et al. 2014). A retry mints nothing if its first version is still here, or is known
     * to have been replaced. Then the other replicas receive what this node holds, and the result names the first dot.
     *
     * @param fence the purge fence that the result carries; this class only passes it on
     * @throws StoreBrokenException if the partition's store can't be read
     */
    WriteResult put(PutCommand command, WriteTarget target, PurgeFence fence, EventContext event) {
        boolean isMerged = event.cluster().policy(command.key()) == ConflictPolicy.MERGE;
        // A reminder only says that another coordinator was sent this put too, and must never make a version. If the
        // key no longer knows the first duplicate, the put below would write it again, so refuse.
        if (command.options().duplicate() == RequestOptions.Duplicate.REMINDER
                && !isMerged
                && retried(command, held(target), event) == null) {
            return new WriteResult.Refused(Failure.LATE_ATTEMPT, "the key has forgotten this write");
        }
        return switch (command.action()) {
            case Action.Put(Content content)
            when !isMerged && !content.isOfDocument() -> putValue(command, content, target, fence, event);
            // In a bucket of documents, a put is a change too. If only the sender knows that the bucket is one,
            // change() refuses it, where putValue() would store a plain value.
            case Action.Put put -> change(List.of(command), target, fence, event);
            case Action.Patch patch -> change(List.of(command), target, fence, event);
            case Action.ItemChange item -> throw new IllegalArgumentException("only a proposer changes an item");
            case Action.Repeatable other -> throw new IllegalArgumentException("only a proposer carries out " + other);
        };
    }

    private WriteResult putValue(
            PutCommand command, Content content, WriteTarget target, PurgeFence fence, EventContext event) {
        Key key = command.key();
        Effects out = event.out();
        BucketProperties bucket = event.cluster().bucket(key.bucket());
        ConflictPolicy policy = bucket.policy();
        VersionSet before = held(target);
        if (before.register() != null) {
            return STRONG;
        }
        if (before.isKeyReused(content)) {
            return new WriteResult.Refused(
                    Failure.IDEMPOTENCY_KEY_REUSED,
                    "the idempotency key was already used for a different write to " + key);
        }
        NewState made = retried(command, before, event);
        long replacedDigest = 0;
        if (made == null) {
            Optional<Rejection> late = Optional.ofNullable(command.options().attempt())
                    .flatMap(attempt -> attempt.rejection(
                            before,
                            policy,
                            event.cluster().retryWindow(),
                            event.now().wallMillis()));
            if (late.isPresent()) {
                return new WriteResult.Refused(Failure.LATE_ATTEMPT, late.get().reason());
            }
            CausalContext replaces =
                    policy == ConflictPolicy.SIBLINGS ? withExpired(command, before, event.now()) : command.seen();
            Optional<Rejection> rejection = SiblingLimits.rejection(before, replaces, content, policy);
            if (rejection.isPresent()) {
                return new WriteResult.Refused(
                        Failure.TOO_MANY_SIBLINGS, rejection.get().reason());
            }
            made = create(command, content, bucket, before, replaces, target.isOwned(), event);
            replacedDigest = replacedDigest(command, before, made, target, event);
        } else {
            out.count(MetricEvent.PUT_RETRY_COLLAPSED);
        }
        if (command.options().isResent() && event.cluster().remembersResentWrites(key)) {
            made = made.with(made.state().rememberingResent(content.idempotencyKey()));
        }
        VersionSet visible = made.state().resolve(policy).unexpired(event.now().wallMillis());
        // Tombstones are no values, but a delete counts its own.
        int siblings = visible.values().size() + (content.tombstone() ? 1 : 0);
        return written(made, replacedDigest, siblings, target, policy, fence, event);
    }

    /**
     * Returns the digest of the earlier state if an owner that holds it may take the new one as it is; otherwise 0. A
     * version that stays could be a stub there, with the same digest. And a client that has seen more than this node
     * may reveal to that owner that it has lost versions.
     */
    private long replacedDigest(
            PutCommand command, VersionSet before, NewState made, WriteTarget target, EventContext event) {
        List<Version> siblings = made.state().siblings();
        boolean replacesAll = siblings.size() == 1 && siblings.getFirst().dot().equals(made.dot());
        return replacesAll
                        && target.isOwned()
                        && !before.isEmpty()
                        && before.context().covers(command.seen())
                        && event.cluster().view().version().hasRisen()
                ? stateView.digestOf(target.partition(), before)
                : 0;
    }

    /**
     * Changes a document. The parameters are those of {@link #put}.
     *
     * @param commands changes of one key
     */
    WriteResult change(List<PutCommand> commands, WriteTarget target, PurgeFence fence, EventContext event) {
        PutCommand first = commands.getFirst();
        BucketProperties bucket = event.cluster().bucket(first.key().bucket());
        VersionSet before = first.mode() instanceof WriteMode.AfterRead found && !found.isOutline()
                ? heldWith(found.state(), target, event)
                : held(target);
        // The sender has left out the document that it read, expecting this node to have it. But this node lacks some
        // of it, and would apply the change to an older document.
        if (first.mode() instanceof WriteMode.AfterRead found && found.isOutline() && !found.isKnownTo(before)) {
            return new WriteResult.Refused(
                    Failure.UNAVAILABLE, "this node lacks the document that was read: try again");
        }
        if (before.register() != null) {
            return STRONG;
        }
        try {
            NewState changed = documents.change(commands, bucket, before, target.isOwned(), event);
            return written(changed, /* replacedDigest= */ 0, /* siblings= */ 1, target, bucket.policy(), fence, event);
        } catch (RefusedChangeException e) {
            return new WriteResult.Refused(e.failure(), String.valueOf(e.getMessage()));
        }
    }

    /**
     * Gives the values that the client has read a later expiry, and merges them into what this node holds. That mints
     * no dot: see {@link VersionSet#renewed}. The parameters are those of {@link #put}.
     */
    WriteResult renew(Renewal renewal, WriteTarget target, PurgeFence fence, EventContext event) {
        Key key = renewal.key();
        Now now = event.now();
        ConflictPolicy policy = event.cluster().policy(key);
        int bucketTtlSeconds = event.cluster().bucket(key.bucket()).ttlSeconds();
        long expires = TimeToLive.expiresMillis(renewal.options().ttlSeconds(), bucketTtlSeconds, now.latestMillis());
        VersionSet renewed = renewal.replicaState().renewed(expires, now.wallMillis());
        VersionSet after = heldWith(renewed, target, event);
        if (after.register() != null) {
            return STRONG;
        }
        int siblings =
                after.resolve(policy).unexpired(now.wallMillis()).siblings().size();
        Version latest = latest(renewed, now);
        CausalContext context = renewal.replicaState().context();
        NewState made = new NewState(
                after, latest.dot(), latest.time(), context, latest.content().expiresMillis());
        return written(made, /* replacedDigest= */ 0, siblings, target, policy, fence, event);
    }

    /**
     * Returns the latest renewed version. If there is none, because the values have expired since they were read or the
     * key is deleted, returns the latest version of those. The result of a write must name some version, even if this
     * renewal has changed nothing.
     */
    private static Version latest(VersionSet renewed, Now now) {
        Version unexpired = renewed.unexpired(now.wallMillis()).latestValue();
        Version latest = unexpired == null ? renewed.latestValue() : unexpired;
        return latest == null ? renewed.siblings().getLast() : latest;
    }

    /** Returns what this node holds of the key: its state as an owner, or its hints as a fallback. */
    VersionSet held(WriteTarget target) {
        return target.isOwned()
                ? stateView.owned(target.partition(), target.key())
                : stateView.hinted(target.partition(), target.key());
    }

    /** Returns what this node holds, merged with what a read has found. */
    private VersionSet heldWith(VersionSet found, WriteTarget target, EventContext event) {
        VersionSet held = held(target);
        stateMerger.observe(found, event.now());
        return target.isOwned()
                ? stateMerger.absorb(held, target.key(), found, event)
                : held.mergeAndRemember(found).applyPolicy(event.cluster().policy(target.key()));
    }

    private WriteResult.Written written(
            NewState made,
            long replacedDigest,
            int siblings,
            WriteTarget target,
            ConflictPolicy policy,
            PurgeFence fence,
            EventContext event) {
        VersionSet state = made.state().within(event.cluster().retryWindow());
        StateDelta delta = target.isOwned()
                        && StateDeltas.suits(state, event.cluster().view().version())
                ? StateDeltas.ofVersions(held(target), state)
                : null;
        WriteId writeId = store(target, state, delta, policy, event.out());
        return new WriteResult.Written(
                writeId,
                state,
                delta,
                replacedDigest,
                made.dot(),
                made.time(),
                made.context(),
                siblings,
                made.expiresMillis(),
                fence);
    }

    /** The key after a put that is not written yet. The fields are those of {@link WriteResult.Written}. */
    record NewState(VersionSet state, Dot dot, long time, CausalContext context, long expiresMillis) {
        NewState with(VersionSet other) {
            return new NewState(other, dot, time, context, expiresMillis);
        }
    }

    /** Returns the present state, if it knows an earlier attempt of the same put; else null. */
    private static @Nullable NewState retried(PutCommand command, VersionSet before, EventContext event) {
        Bytes idempotencyKey = command.action().idempotencyKey();
        Version existing = before.find(idempotencyKey);
        if (existing != null) {
            return stateWith(existing, command, before, event);
        }
        ReplacedWrite replaced = before.replaced().find(idempotencyKey);
        return replaced == null
                ? null
                : new NewState(
                        before,
                        replaced.dot(),
                        replaced.time(),
                        command.seen().withDot(replaced.dot()),
                        /* expiresMillis= */ 0);
    }

    /** @param replaces covers the siblings that the new version replaces */
    private NewState create(
            PutCommand command,
            Content content,
            BucketProperties bucket,
            VersionSet before,
            CausalContext replaces,
            boolean owned,
            EventContext event) {
        PutCommand dated = minter.withRequestTime(command, bucket, event.now());
        Dot dot = minter.mint(dated, before, owned, event.out());
        Content expiring = content.withExpiry(dated.action().expiresMillis());
        Version version = new Version(dot, minter.time(dated, before, event), expiring)
                .withContiguity(command.seen(), before.context());
        VersionSet after = before.put(replaces, version)
                .rememberingRecent(before, event.now().wallMillis())
                .applyPolicy(bucket.policy())
                .rememberingOverridden(version);
        return stateWith(version, command, after, event);
    }

    private static NewState stateWith(Version version, PutCommand command, VersionSet after, EventContext event) {
        CausalContext context = version.writerContext(command.seen(), after, event.knob(MAX_RANGES));
        return new NewState(
                after, version.dot(), version.time(), context, version.content().expiresMillis());
    }

    /**
     * Expired siblings do not count. The next write replaces them, so that every replica drops them for the same
     * reason. Under last-write-wins they stay, and still beat earlier versions: a late duplicate must not replace them.
     */
    private static CausalContext withExpired(PutCommand command, VersionSet before, Now now) {
        return command.seen().withDots(before.expired(now.confirmedMillis()));
    }

    /**
     * Stores the state as this node's own if it is an owner, and otherwise as a hint. The same log entry has hints for
     * the owners that have no other fallback.
     */
    private WriteId store(
            WriteTarget target, VersionSet state, @Nullable StateDelta delta, ConflictPolicy policy, Effects out) {
        int partition = target.partition();
        NodeId hintFor = target.hintFor();
        List<Mutation> mutations = new ArrayList<>(1 + target.unserved().size());
        mutations.add(
                hintFor == null
                        ? new Mutation.SetState(partition, target.key(), state, delta)
                        : hints.setHint(partition, target.key(), hintFor, state, /* pointer= */ false, policy));
        for (NodeId owner : target.unserved()) {
            mutations.add(hints.setHint(partition, target.key(), owner, state, target.isOwned(), policy));
            out.count(MetricEvent.HINT_STORED);
        }
        return stateView.write(mutations, out);
    }
}
