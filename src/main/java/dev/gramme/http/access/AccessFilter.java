package dev.gramme.http.access;

import dev.gramme.http.AdminBody;
import dev.gramme.http.AuditLog;
import dev.gramme.http.Client;
import dev.gramme.http.KeyPath;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.OperationOutcomes;
import dev.gramme.http.ProblemReply;
import dev.gramme.http.RequestBody;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemException;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Permission;
import dev.gramme.model.access.SecretText;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.protocol.deletion.BackgroundDeletes;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.NotReadyException;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.smallrye.mutiny.Uni;
import io.vertx.core.MultiMap;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import org.eclipse.microprofile.config.ConfigProvider;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates each request, and checks its permissions. It runs before every route, those of Quarkus included, and
 * after {@link KeyPathFilter}.
 *
 * <p>A request passes these steps, any of which may refuse it:
 *
 * <ol>
 *   <li>{@link CrossOriginGuard} stops writes from the web pages of other sites.
 *   <li>{@link Routes} says which permission the path and the method need.
 *   <li>Unless the cluster is open, the request's secret, token or certificate identifies a {@link Client}, which must
 *       have that permission.
 *   <li>For an administrative change, a majority of the members must also confirm that this node's access keys are
 *       current. Each node has its own copy, which may have missed a revocation.
 * </ol>
 */
@ApplicationScoped
public class AccessFilter {
    private static final String NO_KEY = "the request has no key";
    private static final String BEARER = "Bearer realm=\"gramme\"";
    private static final String BASIC = ", Basic realm=\"gramme\", charset=\"UTF-8\"";
    /** RFC 6750, section 3.1. */
    private static final String INVALID = ", error=\"invalid_token\"";

    private final AccessKeys keys;
    private final IdentityProvider identityProvider;
    private final ClientCertificates certificates;
    private final AuditLog auditLog;
    private final Routes routes = new Routes();
    private final RefusalThrottle refusalThrottle = new RefusalThrottle();
    private static final String ALLOWED_ORIGIN = "gramme.allowed-origin";

    private final CrossOriginGuard crossOriginGuard = new CrossOriginGuard(ConfigProvider.getConfig()
            .getOptionalValue("quarkus.http.cors.enabled", Boolean.class)
            .orElse(false));
    /** An index of the access keys, which is rebuilt when they have changed; null before its first use. */
    private volatile @Nullable Clients clients;

    private final OperationOutcomes outcomes;

    public AccessFilter(
            AccessKeys keys,
            IdentityProvider identityProvider,
            ClientCertificates certificates,
            AuditLog auditLog,
            OperationOutcomes outcomes) {
        this.keys = keys;
        this.identityProvider = identityProvider;
        this.certificates = certificates;
        this.auditLog = auditLog;
        this.outcomes = outcomes;
    }

    void registerFilter(@Observes Filters filters) {
        filters.register(this::check, KeyPathFilter.PRIORITY - 1);
    }

    /** Exempts a request from the refusal of other sites' pages. An earlier filter must call it. */
    public static void allowOrigin(RoutingContext http) {
        http.put(ALLOWED_ORIGIN, true);
    }

    /**
     * The filter itself. Each path through it ends by passing the request on with {@code http.next()} or by refusing
     * it, possibly later.
     */
    private void check(RoutingContext http) {
        AccessKeyTable table;
        try {
            if (http.get(ALLOWED_ORIGIN) == null) {
                crossOriginGuard.check(http.request());
            }
            table = keys.table();
        } catch (ProblemException foreign) {
            refuse(http, foreign);
            return;
        } catch (NotReadyException starting) {
            checkAtStart(http, starting);
            return;
        }
        check(http, table);
    }

    /**
     * Until the node has loaded the access keys, it passes only requests that need none. Others must not be left to
     * their resources to refuse: the node may be ready by the time that their bodies end, and would then carry them out
     * unchecked.
     */
    private void checkAtStart(RoutingContext http, NotReadyException starting) {
        Routes.Route route = routes.of(http.normalizedPath());
        // DynamoDB's API looks at the keys when it has the body, and has its own format of errors.
        if ((isForDynamoDb(http) && !isRead(http.request()))
                || (route != null && route.need(http.request().method().name()) == Need.NOTHING)) {
            http.next();
        } else if (KeyPathFilter.find(http) != null || !isRead(http.request())) {
            outcomes.refuse(starting, http);
        } else {
            // Tools poll a starting node, which is no failure.
            ProblemReply.send(starting, http);
        }
    }

    private void check(RoutingContext http, AccessKeyTable table) {
        // The bucket and key of a request under /v1/kv/ or /v1/explain/; null for other paths.
        KeyPath keyPath = KeyPathFilter.find(http);
        // The fast path of an open cluster. Its other requests go on, so that administrative changes are logged.
        if (keyPath != null ? table.isOpen() : isForDynamoDb(http)) {
            http.next();
            return;
        }
        // The route is null for an unknown path, and the need also for an unknown method.
        Routes.@Nullable Route route = keyPath == null ? routes.of(http.normalizedPath()) : routeOf(keyPath);
        Need need = route == null ? null : route.need(http.request().method().name());
        if (need == Need.NOTHING) {
            http.next();
            return;
        }
        if (!table.isOpen()) {
            Client client;
            try {
                client = client(http, table);
            } catch (ProblemException unknown) {
                refuseUnknown(http, unknown);
                return;
            }
            client.sent(http);
            try {
                checkPermissions(http, client, route, need, keyPath);
            } catch (ProblemException refusal) {
                refuse(http, refusal);
                return;
            }
        }
        boolean isChange = need == Need.ADMIN && !isRead(http.request());
        if (isChange || isDeleteRecord(need, keyPath)) {
            checkWithMembers(http, route, need, keyPath);
        } else {
            http.next();
        }
    }

    /**
     * Whether the request is for DynamoDB's API. That API checks signatures itself, because they cover the body. Its
     * health check needs none.
     */
    private static boolean isForDynamoDb(RoutingContext http) {
        HttpMethod method = http.request().method();
        return (method == HttpMethod.POST || method == HttpMethod.GET)
                && http.normalizedPath().equals("/");
    }

    /**
     * Checks again that the sender of a long request may read all of a bucket.
     *
     * @throws ProblemException if it may not
     */
    public void requireToRead(RoutingContext http, String bucket) {
        AccessKeyTable table = keys.table();
        if (!table.isOpen()) {
            client(http, table).require(Permission.READ, bucket, Bytes.EMPTY);
        }
    }

    /** Authenticates a request again, by the keys that the node knows now. */
    public Client client(RoutingContext http) {
        return client(http, keys.table());
    }

    /** The holder of a key for DynamoDB's API, and the secrets with which it may sign now. */
    public record Signer(Client client, List<String> secrets) {}

    /** Returns null if no valid key of this name can sign. */
    public @Nullable Signer signer(String keyName) {
        return clients(keys.table()).signer(keyName, nowMillis());
    }

    /** The time by which credentials expire. In doubt it is the later one, so that none becomes valid again. */
    public long nowMillis() {
        return keys.now().latestMillis();
    }

    private Clients clients(AccessKeyTable table) {
        Clients known = clients;
        if (known == null || !known.isOf(table)) {
            known = new Clients(table, known, System.nanoTime());
            clients = known;
        }
        return known;
    }

    /**
     * Whether the request writes to the bucket in which the cluster keeps its bulk deletes in progress. A value written
     * there could start the deletion of any bucket, so it is checked like an administrative change.
     */
    private static boolean isDeleteRecord(@Nullable Need need, @Nullable KeyPath keyPath) {
        return need == Need.WRITE
                && keyPath != null
                && BackgroundDeletes.STATUSES.bucket().equals(keyPath.bucket());
    }

    /**
     * Passes an administrative change on once this node has compared its access keys with a majority of the members,
     * and the client still has its permission: its key may have been removed while this node was away. The same check
     * is stored with the request, and {@link AdminBody} repeats it when the body has arrived.
     */
    private void checkWithMembers(
            RoutingContext http, Routes.@Nullable Route route, @Nullable Need need, @Nullable KeyPath keyPath) {
        Uni<Void> check = Uni.createFrom().deferred(() -> {
            if (keys.table().isOpen()) {
                return Uni.createFrom().voidItem();
            }
            return keys.compare(/* toAll= */ false)
                    .invoke(compared -> {
                        if (!compared.isMajority()) {
                            throw undecided(compared);
                        }
                        checkPermissions(http, client(http, keys.table()), route, need, keyPath);
                    })
                    .replaceWithVoid();
        });
        AdminBody.checkWith(http, check);
        check.subscribe()
                .with(
                        allowed -> {
                            if (need == Need.ADMIN) {
                                auditLog.logWhenAnswered(http);
                            }
                            http.next();
                        },
                        refusal -> refuse(http, refusal));
    }

    private void refuse(RoutingContext http, Throwable failure) {
        if (failure instanceof ProblemException refusal) {
            auditLog.logRefusal(
                    http, refusal.problem().kind().status(), refusal.problem().detail());
        }
        outcomes.refuse(failure, http);
    }

    private static ProblemException undecided(KeyComparison compared) {
        return ProblemKind.UNAVAILABLE.failed(
                "a key may have been removed while this node was unreachable, so a majority of the members must confirm"
                        + " the keys first. No response from: " + compared.others(),
                "Try again soon, or use another node. If a majority is permanently lost, run this on the node's"
                        + " machine: gramme key init --members-lost");
    }

    private Routes.Route routeOf(KeyPath path) {
        if (!path.area().equals(KeyPath.KV)) {
            return routes.explain;
        }
        return path.name() == null ? routes.bucket : routes.key;
    }

    /**
     * Finds out who sent the request. An {@code Authorization} header decides alone: a certificate counts only without
     * one.
     *
     * @throws ProblemException if the request has no valid credentials, or a token that allows nothing or that the node
     *     can't check yet
     */
    private Client client(RoutingContext http, AccessKeyTable table) {
        Clients known = clients(table);
        String header = http.request().getHeader(HttpHeaders.AUTHORIZATION);
        long wallMillis = nowMillis();
        if (header == null) {
            return byCertificate(http, known, wallMillis);
        }
        Client client = byHeader(http, header, known, wallMillis);
        if (client == null) {
            Optional.ofNullable(Credentials.secret(header))
                    .map(secret -> known.keyOf(SecretText.hash(secret)))
                    .ifPresent(name -> OperationOutcomes.claimsKey(http, name));
            throw noValidKey("the request has no valid key", INVALID, http);
        }
        return client;
    }

    private Client byCertificate(RoutingContext http, Clients known, long wallMillis) {
        String rejection;
        try {
            SortedSet<String> names = certificates.names(http, wallMillis);
            if (names == null) {
                throw noValidKey(NO_KEY, "", http);
            }
            Client client = known.of(new Clients.CertificateHolder(names), wallMillis);
            if (!client.grants().isEmpty()) {
                return client;
            }
            rejection = "no access key exists for the certificate's names " + names;
        } catch (CertificateException e) {
            rejection = String.valueOf(e.getMessage());
        }
        throw noValidKey("the request has no key, and " + rejection, "", http);
    }

    private @Nullable Client byHeader(RoutingContext http, String header, Clients known, long wallMillis) {
        String secret = Credentials.secret(header);
        if (secret == null) {
            return null;
        }
        Bytes hash = SecretText.hash(secret);
        Client client = known.find(hash, wallMillis);
        if (client != null || !SecretText.isToken(secret)) {
            return client;
        }
        try {
            TokenRules.Token token = identityProvider.check(secret, hash, wallMillis);
            Client holder = known.of(token.holder(), wallMillis);
            if (holder.grants().isEmpty()) {
                throw token.withoutPermissions().toException();
            }
            return holder;
        } catch (RefusedTokenException e) {
            throw noValidKey(String.valueOf(e.getMessage()), INVALID, http)
                    .problem()
                    .withHint(e.remedy())
                    .toException();
        }
    }

    /** Refuses an unauthenticated request. The answer is delayed if there is a flood of them. */
    private void refuseUnknown(RoutingContext http, ProblemException why) {
        refusalThrottle.inTurn(http, () -> {
            // The console asks this to learn whether it needs a key, which is no attempt to get in.
            boolean isInquiry = why.problem().detail().equals(NO_KEY)
                    && http.normalizedPath().equals(Routes.WHOAMI);
            if (isInquiry) {
                ProblemReply.send(why, http);
            } else if (why.problem().kind() != ProblemKind.NOT_READY) {
                refuse(http, why);
            } else {
                outcomes.refuse(why, http);
            }
        });
    }

    private static ProblemException noValidKey(String detail, String error, RoutingContext http) {
        // A browser asks for a password by itself if Basic is offered to a request of a script.
        boolean isScript = http.request().headers().contains("X-Requested-With");
        return Problem.of(ProblemKind.NO_VALID_KEY, detail)
                .withHeader("WWW-Authenticate", BEARER + error + (isScript ? "" : BASIC))
                .toException();
    }

    /** @throws ProblemException if a permission is missing, or if the path or the method does not exist */
    private static void checkPermissions(
            RoutingContext http,
            Client client,
            Routes.@Nullable Route route,
            @Nullable Need need,
            @Nullable KeyPath keyPath) {
        // A route that is not listed in Routes is open only to administrators.
        if (route == null || need == null) {
            if (!client.may(Permission.ADMIN, null)) {
                throw ProblemKind.NO_SUCH_RESOURCE.exception(
                        "there is no operation " + http.request().method() + " at this path");
            }
            return;
        }
        // Any valid key will do.
        if (need.permission == null) {
            return;
        }
        // A null bucket asks for the permission in all buckets, and an empty name for all keys of the bucket.
        String segment = keyPath == null ? route.bucket(http.normalizedPath()) : null;
        String bucket = keyPath != null ? keyPath.bucket() : segment == null ? null : KeyPath.decodeBucketName(segment);
        Bytes name = keyPath == null || keyPath.name() == null ? Bytes.EMPTY : keyPath.name();
        require(client, need.permission, need, bucket, name);
        if (need.permission == Permission.WRITE
                && !client.may(Permission.READ, bucket, name)
                && tellsWhatIsStored(http)) {
            require(client, Permission.READ, need, bucket, name);
        }
    }

    private static void require(Client client, Permission permission, Need need, @Nullable String bucket, Bytes name) {
        // For a request about many keys, such as a listing, the resource checks later which keys are allowed.
        if (need.isForSome() && bucket != null) {
            client.requireForSome(permission, bucket);
        } else {
            client.require(permission, bucket, name);
        }
    }

    /**
     * Whether the answer to a write reveals something about the stored values, so that it needs the read permission
     * too. That holds for renewals (a PATCH without a body), for bulk deletes (a DELETE without a key), which report a
     * count, and for conditional writes.
     */
    private static boolean tellsWhatIsStored(RoutingContext http) {
        MultiMap headers = http.request().headers();
        String method = http.request().method().name();
        KeyPath path = KeyPathFilter.find(http);
        return (method.equals("PATCH") && !RequestBody.isSent(http.request()))
                || (method.equals("DELETE") && (path == null || path.name() == null))
                || headers.contains(HttpHeaders.IF_MATCH)
                || headers.contains(HttpHeaders.IF_NONE_MATCH)
                || headers.contains(HttpHeaders.IF_MODIFIED_SINCE)
                || headers.contains("If-Unmodified-Since");
    }

    static boolean isRead(HttpServerRequest request) {
        String method = request.method().name();
        return method.equals("GET") || method.equals("HEAD") || method.equals("OPTIONS");
    }
}
