package dev.gramme.http.rest.kv;

import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.rest.RequestContext;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import java.util.EnumSet;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Completes a delete that came without a context. Such a delete first reads the key and removes what it finds; this
 * class handles the case that the read found nothing.
 *
 * <p>That read had a sloppy quorum, so fallbacks (stand-ins for unreachable owners) may have answered it while the
 * key's owners do have a value. This class therefore reads again from R owners, and deletes what they have. If they
 * have no value either, the node writes a tombstone all the same, because it records two things about the delete:
 *
 * <ul>
 *   <li>Its idempotency key. A client that repeats the delete would otherwise remove what was written in between.
 *   <li>Its time. If the last write wins, an earlier value may still arrive as a hint, and must lose.
 * </ul>
 *
 * <p>If the owners can't be reached, the bucket's conflict policy decides. If the last write wins, the tombstone beats
 * the owners' values when it reaches them. Otherwise it would delete nothing and only become a sibling of the value, so
 * the client learns that nothing was deleted.
 */
final class DeleteOfMissingKey {
    private static final String HINT =
            "Try again when the owners can be reached. Or send the Gramme-Context of an earlier read: then this node"
                    + " accepts the delete at once and passes it on to the owners later.";

    private DeleteOfMissingKey() {}

    /**
     * @param command the delete, whose context is empty
     * @param found deletes the values that the owners have after all
     * @param write writes the tombstone without another read
     */
    static Uni<Reply> run(
            RequestContext requestContext,
            Buckets buckets,
            PutCommand command,
            String uri,
            BiFunction<PutCommand, GetOutcome.Read, Uni<Reply>> found,
            Function<PutCommand, Uni<Reply>> write) {
        RequestOptions options = command.options();
        // With a strict quorum only owners count, so the first read has asked them already.
        if (options.strict()) {
            return write.apply(command);
        }
        // Silent owners may use up the time of this read. The write after it needs some too.
        int readMillis = Math.max(1, options.timeoutMillis() / 2);
        // R is set explicitly: a strict read would otherwise wait for a majority, which the client did not ask for.
        int r = options.r() > 0
                ? options.r()
                : buckets.properties(command.key().bucket())
                        .readQuorum(buckets.view().ring());
        RequestOptions strict =
                RequestOptions.STRICT.withR(r).withW(options.w()).withTimeoutMillis(readMillis);
        long beganNanos = requestContext.nanoTime();
        // If the strict read fails in a cluster with several data centres, a majority of the owners in this one will
        // do. A node that starts while its data centre is cut off can serve only such local reads.
        Uni<GetOutcome> owners = requestContext
                .get(new GetCommand(command.key(), strict))
                .chain(outcome -> outcome instanceof GetOutcome.Failed && buckets.spanSites() && options.r() == 0
                        ? requestContext.get(new GetCommand(
                                command.key(),
                                RequestOptions.DEFAULT
                                        .withQuorum(Quorum.LOCAL)
                                        .withTimeoutMillis(Math.max(1, readMillis / 2))))
                        : Uni.createFrom().item(outcome));
        return owners.chain(outcome -> {
            PutCommand left = command.after(requestContext.nanoTime() - beganNanos);
            return switch (outcome) {
                case GetOutcome.Read read -> read.versions().isEmpty() ? write.apply(left) : found.apply(left, read);
                case GetOutcome.Failed failed ->
                    buckets.properties(command.key().bucket()).policy() == ConflictPolicy.LAST_WRITE_WINS
                            ? write.apply(left)
                            : Uni.createFrom().item(ProblemReply.of(unknown(failed), uri));
            };
        });
    }

    private static Problem unknown(GetOutcome.Failed failed) {
        // R is impossible only if N has just been lowered.
        if (!EnumSet.of(Failure.UNAVAILABLE, Failure.TIMEOUT, Failure.IMPOSSIBLE_QUORUM)
                .contains(failed.failure())) {
            return ProblemReply.of(failed.failure(), failed.detail());
        }
        return ProblemReply.of(
                        Failure.UNAVAILABLE,
                        "nothing was deleted: the reachable nodes have no value, but too few of the key's owners are"
                                + " among them to be sure that none exists")
                .withHint(HINT);
    }
}
