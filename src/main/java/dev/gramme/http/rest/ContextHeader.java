package dev.gramme.http.rest;

import dev.gramme.http.HeaderNames;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.document.crdt.DocumentState;
import dev.gramme.model.encoding.MalformedException;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.VersionSet;
import dev.gramme.runtime.beans.VectorClocks;
import io.vertx.core.MultiMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads {@code Gramme-Context}, the opaque causal context. A client that merges several reads sends all their contexts,
 * with commas or in repeated headers.
 */
public final class ContextHeader {
    public static final String NAME = "Gramme-Context";

    /**
     * Limits the CPU time that one request can cost, because each context needs an HMAC. No honest merge has so many.
     */
    static final int MAX_CONTEXTS = 64;

    private ContextHeader() {}

    /**
     * Joins all contexts of the request.
     *
     * @throws ProblemException if this cluster did not make one of them for this key
     */
    public static ClientContext of(MultiMap headers, Key key, VectorClocks contexts) {
        List<String> lines = headers.getAll(HeaderNames.CONTEXT);
        ClientContext joined = ClientContext.NONE;
        int count = 0;
        for (String line : lines) {
            for (String token : line.split(",", -1)) {
                if (++count > MAX_CONTEXTS) {
                    throw ProblemKind.BAD_CONTEXT.exception("the request has more than " + MAX_CONTEXTS + " contexts");
                }
                joined = joined.join(decode(token.strip(), key, contexts));
            }
        }
        return joined;
    }

    private static ClientContext decode(String token, Key key, VectorClocks contexts) {
        if (token.isEmpty()) {
            throw ProblemKind.BAD_CONTEXT.exception(
                    "the context is empty; to write without a context, leave the header out");
        }
        try {
            return contexts.decode(key, token);
        } catch (MalformedException e) {
            throw ProblemKind.BAD_CONTEXT.exception(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the context that a client gets with this read. */
    public static String encode(GetOutcome.Read read, Key key, VectorClocks contexts) {
        VersionSet versions = read.versions();
        ClientContext seen = new ClientContext(
                versions.context(), versions.latestTime(), read.fastest(), unexpiredIn(read, key, contexts));
        return versions.siblings().size() == 1
                ? encode(seen, versions.siblings().getFirst().dot(), key, contexts)
                : contexts.encode(key, seen);
    }

    private static @Nullable CausalContext unexpiredIn(GetOutcome.Read read, Key key, VectorClocks contexts) {
        return contexts.policy(key) == ConflictPolicy.MERGE ? DocumentState.unexpiredIn(read) : null;
    }

    /** Returns the context that a client gets with the version that it has read or written. */
    public static String encode(ClientContext seen, Dot version, Key key, VectorClocks contexts) {
        return contexts.encode(key, seen.isLong() ? seen.shortened(contexts.policy(key), version) : seen);
    }
}
