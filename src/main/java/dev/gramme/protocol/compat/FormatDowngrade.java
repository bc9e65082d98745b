package dev.gramme.protocol.compat;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.codec.AccessKeyCodec;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.codec.MessageCodec;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Converts a message for a member that runs an older version, during a rolling upgrade. It leaves out what came with a
 * later format than the member understands, where that is safe:
 *
 * <ul>
 *   <li>Access keys. A node that does not know of them asks its clients for none, until it is upgraded. One that does
 *       not know of their prefixes and certificates refuses the clients with such keys.
 *   <li>The additions of format 7 ({@link Formats#DOTS}): the dots that a causal context covers beyond its version
 *       vector, the digests of replaced values, the time at which a put was requested, and the failure for a reused
 *       idempotency key.
 *   <li>Long ranges of such dots ({@link Formats#RANGES}).
 *   <li>Which writes were resent. An older member forgets them as soon as any other write.
 *   <li>The pre-consensus history of a strong key. An older member may take its versions for unordered writes.
 *   <li>That an owner has lost data. To an older member it is only incomplete, or unavailable.
 *   <li>The request to return a changed document. The node that asks then reads it afterwards.
 *   <li>That the client of a PUT has read an expired document. The receiver then compares the PUT with that document.
 *   <li>That a member has not saved its bucket properties. Older versions never wait for another member's disk.
 * </ul>
 *
 * <p>The result claims less than the original, and nothing wrong: a node that does not know that a version was replaced
 * keeps it until it learns that, and a node that does not know when a put was requested uses the time at which it
 * arrives. If the result still needs too new a format, the caller does not send it.
 */
public final class FormatDowngrade {
    private FormatDowngrade() {}

    /**
     * @param understands the newest format that the receiver understands
     * @return an equal message if nothing can be left out
     */
    public static Message of(Message message, int understands) {
        if (message instanceof Message.Requests bundle && understands < MessageCodec.FORMAT) {
            return new Message.Requests(bundle.all().stream()
                    .map(each -> (Message.KeyRequest) of(each, understands))
                    .toList());
        }
        Message plain = understands < Formats.LOST_PARTITIONS ? withoutLosses(message) : message;
        if (understands < Formats.HEDGED_WRITES && MessageCodec.formatOf(plain) >= Formats.HEDGED_WRITES) {
            plain = convert(
                    plain,
                    VersionSet::withoutResentWrites,
                    FormatDowngrade::asFirstDuplicate,
                    UnaryOperator.identity());
        }
        if (understands < Formats.PRE_CONSENSUS_HISTORIES
                && MessageCodec.formatOf(plain) >= Formats.PRE_CONSENSUS_HISTORIES) {
            plain = withoutPreConsensusHistories(plain);
        }
        return withOlderContents(plain, understands);
    }

    private static Message withoutPreConsensusHistories(Message message) {
        return switch (message) {
            case Vote m ->
                new Vote(
                        m.id(),
                        m.status(),
                        m.isGranted(),
                        m.ballot(),
                        m.unchanged(),
                        Register.withoutPreConsensusHistory(m.state()));
            case VoteRequest.Accept m ->
                new VoteRequest.Accept(m.id(), m.key(), m.ring(), Register.withoutPreConsensusHistory(m.state()));
            case ListReply.Keys m -> {
                // A listed value has a pre-consensus history, which the receiver can't decode. Send only the names: the
                // coordinator then reads the values itself.
                KeyPage names = new KeyPage(
                        m.page().keys().stream()
                                .map(KeyPage.ListedKey::nameOnly)
                                .toList(),
                        m.page().last());
                yield new ListReply.Keys(m.id(), m.status(), names, m.fence());
            }
            default ->
                convert(
                        message,
                        Register::withoutPreConsensusHistory,
                        UnaryOperator.identity(),
                        UnaryOperator.identity());
        };
    }

    private static PutCommand asFirstDuplicate(PutCommand put) {
        return put.options().duplicate() == RequestOptions.Duplicate.FURTHER
                ? put.withOptions(put.options().withDuplicate(RequestOptions.Duplicate.FIRST))
                : put;
    }

    private static Message withoutLosses(Message message) {
        return switch (message) {
            case Message.ReplicaGetReply m
            when m.status() == ReplicaStatus.DAMAGED ->
                new Message.ReplicaGetReply(
                        m.id(),
                        ReplicaStatus.INCOMPLETE,
                        m.unchanged(),
                        m.hinted(),
                        m.state(),
                        m.fence(),
                        m.purgedFence());
            case ListReply.Keys m
            when m.status() == ReplicaStatus.DAMAGED ->
                new ListReply.Keys(m.id(), ReplicaStatus.INCOMPLETE, m.page(), m.fence());
            case Message.CoordinatePutReply(long id, PutOutcome.Failed failed)
            when failed.failure() == Failure.DATA_LOST ->
                new Message.CoordinatePutReply(id, new PutOutcome.Failed(Failure.UNAVAILABLE, failed.detail()));
            case Message.Replies m ->
                new Message.Replies(m.all().stream()
                        .map(each -> (Message.KeyReply) withoutLosses(each))
                        .toList());
            default -> message;
        };
    }

    private static Message withOlderContents(Message message, int understands) {
        if (message instanceof Message.Sync sync
                && sync.accessKeys() != null
                && understands < AccessKeyCodec.formatOf(sync.accessKeys())) {
            return sync.withAccessKeys(understands < Formats.ACCESS_KEYS ? null : withoutNewerKeys(sync.accessKeys()));
        }
        if (understands < Formats.UNSAVED_BUCKETS && message instanceof Message.Ack ack) {
            return new Message.Ack(ack.sequence(), ack.gossip());
        }
        if (understands < Formats.EXPIRED_READS
                && message instanceof Message.CoordinatePut put
                && put.command() instanceof PutCommand command
                && command.unexpired() != null) {
            return withOlderContents(
                    new Message.CoordinatePut(
                            put.id(), command.withUnexpired(null), put.fence(), put.bootId(), put.offerEndMillis()),
                    understands);
        }
        if (understands < Formats.RETURNED_DOCUMENTS
                && message instanceof Message.CoordinatePut put
                && put.command() instanceof PutCommand command
                && command.mode() instanceof WriteMode.AfterRead read
                && read.returnsValue()) {
            return new Message.CoordinatePut(
                    put.id(), command.withMode(read.returningValue(false)), put.fence(), put.bootId());
        }
        if (understands < Formats.DOTS && MessageCodec.formatOf(message) >= Formats.DOTS) {
            return convert(
                    message,
                    VersionSet::forOlderMembers,
                    FormatDowngrade::withoutFormatSeven,
                    FormatDowngrade::withoutFormatSeven);
        }
        if (understands < Formats.RANGES && MessageCodec.formatOf(message) >= Formats.RANGES) {
            return convert(
                    message,
                    VersionSet::withoutLongRanges,
                    put -> put.withSeen(put.seen().withoutLongRanges()),
                    outcome -> outcome instanceof PutOutcome.Written written
                            ? written.withContext(written.context().withoutLongRanges())
                            : outcome);
        }
        return message;
    }

    /**
     * Returns the table for members that do not know prefixes and certificates. They let nobody in by such keys:
     * without the limit, a key would allow more than it says.
     */
    private static AccessKeyTable withoutNewerKeys(AccessKeyTable table) {
        return table.unawareOf(key -> AccessKeyCodec.formatOf(key.grant()) > Formats.ACCESS_KEYS);
    }

    private static Message convert(
            Message message,
            UnaryOperator<VersionSet> states,
            UnaryOperator<PutCommand> puts,
            UnaryOperator<PutOutcome> outcomes) {
        return switch (message) {
            case Message.CoordinatePut m
            when m.command() instanceof PutCommand put ->
                new Message.CoordinatePut(m.id(), puts.apply(put), m.fence(), m.bootId(), m.offerEndMillis());
            case Message.CoordinatePutReply m -> new Message.CoordinatePutReply(m.id(), outcomes.apply(m.outcome()));
            case Message.ReplicaPut m ->
                new Message.ReplicaPut(
                        m.id(), m.key(), states.apply(m.state()), m.hintFor(), m.fence(), m.ring(), m.delta());
            case Message.ReplicaGetReply m ->
                new Message.ReplicaGetReply(
                        m.id(),
                        m.status(),
                        m.unchanged(),
                        m.hinted(),
                        states.apply(m.state()),
                        m.fence(),
                        m.purgedFence());
            case Message.StatesPage m -> {
                List<Message.KeyState> entries = m.entries().stream()
                        .map(each -> new Message.KeyState(each.key(), each.digest(), states.apply(each.state())))
                        .toList();
                yield new Message.StatesPage(m.id(), m.status(), entries, m.complete(), m.fence(), m.purgedFence());
            }
            case Message.KeyRequest m -> m;
            case Message.PartitionRequest m -> m;
            case Message.KeyReply m -> m;
            case Message.Control m -> m;
            case Message.Fragment m -> m;
            case Message.ReportMessage m -> m;
            case IndexRequest m -> m;
            case ShardMessage m -> m;
            case TransactionMessage m -> m;
        };
    }

    /**
     * Drops the dots beyond the context's vector, and the request time: the short constructor sets that to 0, and the
     * mode to that of a plain write. The expiry is fixed together with the request time, so it is reset to 0 (not fixed
     * yet) too, and the receiver computes it from the time to live.
     */
    private static PutCommand withoutFormatSeven(PutCommand command) {
        // A write in a strong bucket must not become a plain write. Left as it is, the command still needs a newer
        // format, and is not sent.
        if (command.mode() instanceof Preconditions) {
            return command;
        }
        return new PutCommand(
                command.key(),
                command.seen().vector(),
                command.seenTime(),
                command.action().withExpiry(0),
                command.options());
    }

    /**
     * Called only for outcomes that need format 7 or later. So a failure here is {@link Failure#IDEMPOTENCY_KEY_REUSED}
     * or a still newer one, which the receiver can't decode. Older failures never get here.
     */
    private static PutOutcome withoutFormatSeven(PutOutcome outcome) {
        return switch (outcome) {
            case PutOutcome.Written w -> w.withContext(w.context().vector());
            // TOO_MANY_SIBLINGS is the closest failure that the receiver knows: it too blames the request, so that no
            // other node would answer differently. The detail still gives the real reason.
            case PutOutcome.Failed f -> new PutOutcome.Failed(Failure.TOO_MANY_SIBLINGS, f.detail());
            case PutOutcome.Indeterminate i -> i;
        };
    }
}
