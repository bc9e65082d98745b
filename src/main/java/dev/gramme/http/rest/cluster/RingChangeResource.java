package dev.gramme.http.rest.cluster;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.http.AdminBody;
import dev.gramme.http.AuditLog;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Problem;
import dev.gramme.http.ProblemKind;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.rest.JsonBody;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.protocol.message.StagedChange;
import dev.gramme.protocol.node.admin.ClusterCommand;
import dev.gramme.protocol.node.admin.ClusterCommandOutcome;
import dev.gramme.protocol.node.admin.ClusterSnapshot.MemberState;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpHeaders;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Changes the ring. Changes are staged one by one, shown as one plan, and committed or cancelled together. */
@Path("/v1/cluster")
@Produces(MediaType.WILDCARD)
public class RingChangeResource {
    private static final int MAX_BODY_BYTES = 16 * 1024;

    private final LocalNode node;
    private final RingAdmin ring;
    private final AntiEntropy antiEntropy;
    private final RequestRunner requestRunner;
    private final RestLimits limits;

    public RingChangeResource(
            LocalNode node, RingAdmin ring, AntiEntropy antiEntropy, RequestRunner requestRunner, RestLimits limits) {
        this.node = node;
        this.ring = ring;
        this.antiEntropy = antiEntropy;
        this.requestRunner = requestRunner;
        this.limits = limits;
    }

    @POST
    @Path("join")
    public Uni<Reply> join(@Context RoutingContext http) {
        return run(http, RingRequest.Join.class, body -> {
            List<String> seeds = RingRequestCheck.seeds(body.seeds());
            return ring.administer(new ClusterCommand.Join(seeds)).map(outcome -> {
                RingJson.refuse(outcome);
                return Reply.json(202, new RingRequest.Join(seeds));
            });
        });
    }

    @POST
    @Path("leave")
    public Uni<Reply> leave(@Context RoutingContext http) {
        return run(http, RingRequest.Leave.class, body -> {
            NodeId leaving = body.node() == null ? node.id() : known("node", body.node());
            return stage(new ClusterCommand.Stage(StagedChange.Kind.LEAVE, leaving, 0, null));
        });
    }

    @POST
    @Path("replace")
    public Uni<Reply> replace(@Context RoutingContext http) {
        return run(http, RingRequest.Replace.class, body -> {
            NodeId old = known("old", body.old());
            NodeId successor = known("new", body.successor());
            return stage(new ClusterCommand.Stage(StagedChange.Kind.REPLACE, old, 0, successor));
        });
    }

    @POST
    @Path("remove")
    public Uni<Reply> remove(@Context RoutingContext http) {
        return run(http, RingRequest.Remove.class, body -> {
            NodeId removed = known("node", body.node());
            RingRequestCheck.force(body);
            return stage(new ClusterCommand.Stage(StagedChange.Kind.REMOVE, removed, 0, null));
        });
    }

    @POST
    @Path("weight")
    public Uni<Reply> weight(@Context RoutingContext http) {
        return run(http, RingRequest.Weight.class, body -> {
            NodeId changed = known("node", body.node());
            int weight = RingRequestCheck.weight(body.weight());
            return stage(new ClusterCommand.Stage(StagedChange.Kind.WEIGHT, changed, weight, null));
        });
    }

    @POST
    @Path("commit")
    public Uni<Reply> commit(@Context RoutingContext http) {
        return run(http, RingRequest.Commit.class, body -> {
            String plan = RingRequestCheck.plan(body.plan());
            return ring.administer(new ClusterCommand.Commit(plan)).map(RingJson::reply);
        });
    }

    @POST
    @Path("cancel")
    public Uni<Reply> cancel(@Context RoutingContext http) {
        return run(
                http,
                RingRequest.Cancel.class,
                body -> ring.administer(new ClusterCommand.Cancel()).map(outcome -> {
                    RingJson.refuse(outcome);
                    return Reply.json(200, new ClusterJson(node, ring, antiEntropy).status());
                }));
    }

    /**
     * Stages a change and answers with the plan for everything that is staged. If no plan is possible with the change,
     * it is refused and withdrawn, so that it does not block the others.
     */
    private Uni<Reply> stage(ClusterCommand.Stage change) {
        return ring.administer(change).chain(staged -> {
            RingJson.refuse(staged);
            return ring.administer(new ClusterCommand.Plan()).chain(plan -> answerOrWithdraw(change, plan));
        });
    }

    private Uni<Reply> answerOrWithdraw(ClusterCommand.Stage change, ClusterCommandOutcome plan) {
        if (plan.refusal().isEmpty()) {
            return Uni.createFrom().item(RingJson.reply(plan));
        }
        return ring.administer(new ClusterCommand.Stage(StagedChange.Kind.NONE, change.node(), 0, null))
                .map(withdrawn -> RingJson.reply(plan));
    }

    /** @param field the field that names the node */
    private NodeId known(String field, @Nullable String name) {
        NodeId id = RingRequestCheck.node(field, name);
        for (MemberState member : ring.cluster().members()) {
            if (member.id().equals(id)) {
                return id;
            }
        }
        throw Problem.of(
                        ProblemKind.NO_SUCH_NODE,
                        "this node knows no node " + id + "; it knows "
                                + ring.cluster().members().stream()
                                        .map(member -> member.id().name())
                                        .toList())
                .withOutcome(Problem.FAILED)
                .toException();
    }

    private <T extends RingRequest> Uni<Reply> run(RoutingContext http, Class<T> type, Function<T, Uni<Reply>> work) {
        return requestRunner.run(MeasuredOperation.CLUSTER_CHANGE, http, () -> {
            String mediaType = http.request().getHeader(HttpHeaders.CONTENT_TYPE);
            return AdminBody.read(http, MAX_BODY_BYTES, limits.bodyMillis(), ProblemKind.BODY_TOO_LARGE)
                    .invoke(body -> AuditLog.describe(http, body))
                    .chain(body -> work.apply(JsonBody.read(fields(body, mediaType), type)));
        });
    }

    /** A request without a body has no fields. Its media type does not matter, because many clients send one anyway. */
    private static ObjectNode fields(Bytes body, @Nullable String mediaType) {
        if (body.size() == 0) {
            return JsonNodeFactory.instance.objectNode();
        }
        JsonBody.checkType(mediaType);
        return JsonBody.parse(body);
    }
}
