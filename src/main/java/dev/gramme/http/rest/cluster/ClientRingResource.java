package dev.gramme.http.rest.cluster;

import dev.gramme.api.cluster.ClientRing;
import dev.gramme.http.HeaderNames;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tells clients the ring, so that they can ask owners directly (DeCandia et al. 2007, 6.4). Clients do not poll: if a
 * request has the header {@code Gramme-Ring}, so has its response, with the tag of the current ring and the node's
 * time.
 */
@Path("/v1/ring")
@Produces(MediaType.WILDCARD)
public class ClientRingResource {
    private static final String HEADER = "Gramme-Ring";

    /** The members, with the immutable snapshots from which they were derived. */
    private record Known(ClusterView view, ClusterSnapshot cluster, List<ClientRing.Address> members, String tag) {}

    private final LocalNode node;
    private final RingAdmin ring;
    private final Buckets buckets;
    private final RequestRunner requestRunner;
    private volatile @Nullable Known latest;

    public ClientRingResource(LocalNode node, RingAdmin ring, Buckets buckets, RequestRunner requestRunner) {
        this.node = node;
        this.ring = ring;
        this.buckets = buckets;
        this.requestRunner = requestRunner;
    }

    /** The filter runs after the access check. */
    void registerFilter(@Observes Filters filters) {
        filters.register(this::addHeaderIfAsked, KeyPathFilter.PRIORITY - 2);
    }

    private void addHeaderIfAsked(RoutingContext http) {
        if (http.request().headers().contains(HeaderNames.RING) && node.uptimeNanos() > 0) {
            http.addHeadersEndHandler(ended -> {
                Now now = buckets.now();
                http.response().putHeader(HEADER, known().tag + ' ' + (now.isConfirmed() ? now.wallMillis() : 0));
            });
        }
        http.next();
    }

    @GET
    public Uni<Reply> clientRing(@Context RoutingContext http) {
        return requestRunner.show(MeasuredOperation.CLUSTER, http, () -> {
            Known known = known();
            Ring settled = known.view.topology().settled();
            List<String> ids =
                    known.members.stream().map(ClientRing.Address::id).toList();
            List<List<Integer>> owners = IntStream.range(0, settled.partitions())
                    .mapToObj(partition -> settled.owners(partition).stream()
                            .map(owner -> ids.indexOf(owner.name()))
                            .toList())
                    .toList();
            return new ClientRing(known.tag, settled.version(), /* hedging= */ true, known.members, owners);
        });
    }

    /** Needs no access key, because a client must not send its own to an address that it has not checked. */
    @GET
    @Path("node")
    public Uni<Reply> nodeRun(@Context RoutingContext http) {
        return requestRunner.show(
                MeasuredOperation.CLUSTER,
                http,
                () -> new ClientRing.Run(
                        bootIdOf(node.id(), ring.view()), ring.cluster().clusterId()));
    }

    private Known known() {
        ClusterView view = ring.view();
        ClusterSnapshot cluster = ring.cluster();
        Known known = latest;
        if (known == null || !isDerivedFrom(known, view, cluster)) {
            List<ClientRing.Address> members = members(view, cluster, node.usesTls() ? "https://" : "http://");
            // 0.9 computes the same tag, or clients would fetch the ring whenever they change between versions.
            String content = view.topology().settled().hash() + " true" + members;
            known = new Known(view, cluster, members, Long.toHexString(Hashes.fnv(Bytes.utf8(content))));
            latest = known;
        }
        return known;
    }

    @SuppressWarnings("ReferenceEquality") // Every response asks, so it must not compare all members.
    private static boolean isDerivedFrom(Known known, ClusterView view, ClusterSnapshot cluster) {
        return known.view == view && known.cluster == cluster;
    }

    private static List<ClientRing.Address> members(ClusterView view, ClusterSnapshot cluster, String scheme) {
        Map<NodeId, ClusterSnapshot.MemberState> states = new HashMap<>();
        cluster.members().forEach(member -> states.put(member.id(), member));
        return view.topology().members().stream()
                .map(id -> {
                    ClusterSnapshot.MemberState state = states.get(id);
                    String url = state == null || state.http().isEmpty() ? "" : scheme + state.http();
                    // A joining member is listed for commands. Applications have no use for it yet.
                    boolean isSettled = view.topology().settled().members().containsKey(id);
                    boolean isUp = isSettled && state != null && state.ready() && view.mayAnswer(id);
                    return new ClientRing.Address(
                            id.name(),
                            url,
                            bootIdOf(id, view),
                            isUp,
                            view.sites().isNear(id));
                })
                .toList();
    }

    static String bootIdOf(NodeId id, ClusterView view) {
        return Long.toHexString(view.bootId(id));
    }
}
