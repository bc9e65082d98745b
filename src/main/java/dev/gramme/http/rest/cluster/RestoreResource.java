package dev.gramme.http.rest.cluster;

import dev.gramme.api.KeyName;
import dev.gramme.api.backup.KeptKey;
import dev.gramme.api.backup.RestoredPage;
import dev.gramme.http.AdminBody;
import dev.gramme.http.BodyMemory;
import dev.gramme.http.KeyPath;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.Failure;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.backup.restore.KeptValue;
import dev.gramme.protocol.backup.restore.RestoreOptions;
import dev.gramme.protocol.backup.restore.RestoreOutcome;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.index.Entries;
import dev.gramme.protocol.message.Message;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Takes the pages of a backup from {@code gramme restore}, one for each request. A page holds some states of one
 * partition. If any of them is invalid, none is restored.
 *
 * <p>A page from before a purge could bring deleted values back, because nothing is left to override them. So each page
 * comes with its fence, and a page that is older than a purge is refused.
 *
 * <p>The query parameters are {@code stamp} for the fence, {@code foreign} if the backup is known to be of another
 * cluster, and {@code check} to only read back a page that was restored before.
 */
@Path(RestoreResource.PATH)
@Produces(MediaType.WILDCARD)
public class RestoreResource {
    public static final String PATH = "/v1/restore";

    /** The largest page: as much as a backup reads at once, plus one key of the largest size that nodes replicate. */
    static final int MAX_PAGE_BYTES = 16 << 20;
    /** A single node may allow larger values. A page may then hold one such value and this much more. */
    private static final int REST_BYTES = 4 << 20;
    /** The memory of a decoded state, without its key and values. */
    private static final long KEY_STATE_BYTES = 500;

    /** 18 digits fit into a long, and no fence gets that high. */
    private static final Pattern FENCE = Pattern.compile("[0-9]{1,18}");
    /**
     * The value of {@code stamp} that restores a page of any age. Values that were deleted since the backup come back.
     */
    private static final String ANY = "any";

    private static final List<String> PARAMETERS = List.of("stamp", "foreign", "check");

    private final Backups backups;
    private final Buckets buckets;
    private final RequestRunner requestRunner;
    private final RestLimits limits;

    public RestoreResource(Backups backups, Buckets buckets, RequestRunner requestRunner, RestLimits limits) {
        this.backups = backups;
        this.buckets = buckets;
        this.requestRunner = requestRunner;
        this.limits = limits;
    }

    private int maxBytes() {
        return (int) Math.clamp((long) limits.valueBytes() + REST_BYTES, MAX_PAGE_BYTES, Integer.MAX_VALUE - 8);
    }

    @POST
    public Uni<Reply> restore(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.RESTORE, http, () -> {
            RestoreOptions options = new RestoreOptions(fence(http), flag(http, "foreign"), flag(http, "check"));
            return AdminBody.read(http, maxBytes(), limits)
                    .invoke(body -> BodyMemory.of(http).require(body.size()))
                    .map(this::checked)
                    .invoke(page -> BodyMemory.of(http)
                            .require(KEY_STATE_BYTES * page.keyStates().size()))
                    .chain(page -> backups.restore(options, page.keyStates()).map(outcome -> reply(outcome, page)));
        });
    }

    /**
     * Parses the page's fence from the parameter {@code stamp}: the lowest fence among the backup's pages of the
     * partition. Without the parameter, the page may be older than any purge, so its fence is 0.
     */
    private static PurgeFence fence(RoutingContext http) {
        for (String name : http.queryParams().names()) {
            if (!PARAMETERS.contains(name)) {
                throw ProblemKind.BAD_PARAMETER.failed(
                        "unknown parameter '" + name + "'; this path takes " + String.join(", ", PARAMETERS));
            }
        }
        String text = http.queryParams().get("stamp");
        if (text == null) {
            return PurgeFence.NONE;
        }
        if (text.equals(ANY)) {
            return PurgeFence.HIGHEST;
        }
        if (!FENCE.matcher(text).matches()) {
            throw ProblemKind.BAD_PARAMETER.failed(
                    "stamp must be the number from " + BackupResource.FENCE + ", or " + ANY);
        }
        return PurgeFence.of(Long.parseLong(text));
    }

    static boolean flag(RoutingContext http, String name) {
        String text = Objects.requireNonNullElse(http.queryParams().get(name), "false");
        if (!text.equals("true") && !text.equals("false")) {
            throw ProblemKind.BAD_PARAMETER.failed(name + " must be true or false");
        }
        return text.equals("true");
    }

    private BackupPage checked(Bytes body) {
        BackupPage page;
        try {
            page = BackupPage.decode(body.array());
        } catch (MalformedException e) {
            throw invalid("the body is not a page of a backup: " + e.getMessage());
        }
        if (!page.states()) {
            throw invalid("the page holds digests only, and no values to restore");
        }
        int number = 0;
        for (Message.KeyState each : page.keyStates()) {
            number++;
            // Hidden buckets hold the store's own data, such as indexes. The rules for clients' keys do not apply to
            // them, and the node decides which of their keys it restores.
            if (!Entries.isHidden(each.key().bucket())) {
                check(each.key(), "record " + number + " of " + page.keyStates().size() + ": ");
            }
        }
        return page;
    }

    /** Refuses keys that clients could neither write nor read. */
    private void check(Key key, String which) {
        if (key.name().size() < 1 || key.name().size() > limits.keyBytes()) {
            throw invalid(
                    which + "the key has " + key.name().size() + " bytes; 1 to " + limits.keyBytes() + " are allowed");
        }
        if (key.sort().size() > limits.keyBytes()) {
            throw invalid(which + "the sort key has " + key.sort().size() + " bytes; at most " + limits.keyBytes()
                    + " are allowed");
        }
        if (key.isRecord() && !buckets.properties(key.bucket()).hasRecords()) {
            throw KeyPath.noRecords(ProblemKind.BUCKET_REFUSED, key.bucket(), which + "the key has a sort key");
        }
        try {
            KeyPath.checkBucketName(key.bucket());
        } catch (ProblemException e) {
            throw invalid(which + e.problem().detail());
        }
    }

    private static Reply reply(RestoreOutcome outcome, BackupPage page) {
        if (outcome.outdated()) {
            throw ProblemKind.DELETES_FORGOTTEN.exception(outcome.detail());
        }
        if (outcome.failure() == Failure.CONDITION_FAILED) {
            throw ProblemKind.KEY_NOT_FOUND.exception(outcome.detail(), "Restore the page again.");
        }
        if (outcome.failure() != null) {
            throw ProblemReply.of(outcome.failure(), outcome.detail()).toException();
        }
        return Reply.json(
                200,
                new RestoredPage(
                        page.keyStates().size(),
                        outcome.kept().stream().map(RestoreResource::json).toList()));
    }

    /**
     * A restore merges and does not overwrite. This describes a key that shows something other than the backup's value
     * afterwards, such as a newer write or a delete.
     */
    private static KeptKey json(KeptValue kept) {
        Key key = kept.key();
        return new KeptKey(
                KeyName.of(key.bucket(), key.name().array(), key.sort().array()),
                kept.reason().name().toLowerCase(Locale.ROOT));
    }

    private static ProblemException invalid(String detail) {
        return ProblemKind.BAD_BODY.failed(
                detail, "Send a page exactly as GET /v1/backup/{partition} returned it, or use gramme restore.");
    }
}
