package dev.gramme.http.rest.kv;

import dev.gramme.http.ProblemReply;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Renewal;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.RequestCoordinator;
import io.smallrye.mutiny.Uni;
import org.jspecify.annotations.Nullable;

/**
 * A conditional write, or a delete without a context, that has already taken effect under the same idempotency key. The
 * client retries it because it lost the first answer, or because the first attempt fell short of W. The conditions held
 * at that time, so they are not checked again.
 *
 * <p>The retry makes no new version. It stores what the read found at W nodes, and answers what the first attempt would
 * have answered. A second version, made with the client's context of now, could replace values that other clients have
 * written in between.
 *
 * @param command as the client sent it
 * @param dot the dot of the version that the first attempt wrote
 * @param time the highest hybrid logical time that the client has seen after the answer
 * @param context the causal context of the client after the answer
 * @param expiresMillis when the version expires; 0 if it never does, or if that is no longer known
 */
record RetriedWrite(PutCommand command, Dot dot, long time, CausalContext context, long expiresMillis) {
    /**
     * Looks for an earlier attempt of the write.
     *
     * @return null if there is none
     * @throws dev.gramme.http.ProblemException if the idempotency key belongs to another write
     */
    static @Nullable RetriedWrite find(PutCommand command, VersionSet versions) {
        if (command.action() instanceof Action.Put put && versions.isKeyReused(put.content())) {
            throw ProblemReply.of(
                            Failure.IDEMPOTENCY_KEY_REUSED,
                            "this idempotency key was used for another write to " + command.key())
                    .toException();
        }
        Bytes key = command.action().idempotencyKey();
        Version existing = versions.find(key);
        if (existing != null) {
            long expires = existing.content().expiresMillis();
            CausalContext context = existing.writerContext(command.seen(), versions);
            return new RetriedWrite(command, existing.dot(), existing.time(), context, expires);
        }
        ReplacedWrite replaced = versions.replaced().find(key);
        if (replaced == null) {
            return null;
        }
        CausalContext context = command.seen().withDot(replaced.dot());
        return new RetriedWrite(command, replaced.dot(), Math.max(command.seenTime(), replaced.time()), context, 0);
    }

    /** Stores what the read found at W nodes: this write, or the writes that have replaced it since. */
    Uni<PutOutcome> keep(RequestCoordinator coordinator, Buckets buckets, GetOutcome.Read read) {
        Renewal renewal = Renewal.replicateOnly(command.key(), read, command.options());
        return coordinator.renew(renewal).map(outcome -> switch (outcome) {
            case PutOutcome.Written w ->
                new PutOutcome.Written(
                        dot, time, context, w.coordinator(), w.acks(), w.hints(), w.siblings(), expiresMillis);
            // The write exists on at least one node, so it has not failed.
            case PutOutcome.Failed failed -> new PutOutcome.Indeterminate(1, needed(buckets), failed.detail());
            case PutOutcome.Indeterminate unknown -> unknown;
        });
    }

    private int needed(Buckets buckets) {
        int w = command.options().w();
        return w == 0 ? buckets.properties(command.key().bucket()).w() : w;
    }
}
