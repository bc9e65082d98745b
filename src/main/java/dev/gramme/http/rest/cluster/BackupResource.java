package dev.gramme.http.rest.cluster;

import dev.gramme.api.backup.BackupOverview;
import dev.gramme.api.backup.PartitionRoot;
import dev.gramme.http.KeyPathFilter;
import dev.gramme.http.MeasuredOperation;
import dev.gramme.http.Reply;
import dev.gramme.http.RequestRunner;
import dev.gramme.http.RestLimits;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.backup.BackupReply;
import dev.gramme.protocol.backup.BackupRequest;
import dev.gramme.protocol.backup.BackupSection;
import dev.gramme.protocol.backup.ReplicaCondition;
import dev.gramme.protocol.backup.restore.MemberStatus;
import dev.gramme.protocol.backup.sources.MergedCatalogue;
import dev.gramme.protocol.catalogue.StoredBuckets;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.runtime.beans.Backups;
import dev.gramme.runtime.beans.BucketDescription;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.LocalNode;
import dev.gramme.runtime.beans.RingAdmin;
import io.smallrye.mutiny.Uni;
import io.vertx.core.MultiMap;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves this node's data to {@code gramme backup}: first an overview of the ring and the buckets, and then each
 * partition page by page ({@link BackupPages}).
 *
 * <p>Restoring a page from before a purge could bring deleted values back. So each page says in its headers which
 * fences applied when it was read. {@link RestoreResource} compares them later.
 *
 * <p>With {@code ?roots=true}, the overview includes the root of each partition's Merkle tree, by which a backup
 * recognises partitions that are unchanged, or the same on several owners.
 */
@Path("/v1/backup")
@Produces(MediaType.WILDCARD)
public class BackupResource {
    /** The value of {@code after} that asks for the next page. The last page has no such header. */
    static final String NEXT = "Gramme-Next";

    // The next three headers have older names for fences, which stay for compatibility.

    /**
     * The page's fence: its content is no older than the purge with this number. {@code gramme restore} sends it back
     * with the page.
     */
    static final String FENCE = "Gramme-Stamp";

    /** The fence of the last purge that this node has carried out in the partition. */
    static final String PURGED_FENCE = "Gramme-Epoch";

    /**
     * A fence derived from the current time, which a backup may use only if all members have contributed to it; 0 if
     * there is none, as during a ring change. See {@link BackupReply}.
     */
    static final String CLUSTER_FENCE = "Gramme-Dated";

    /** The root of the Merkle tree over what the node holds of the partition, in hexadecimal digits. */
    static final String ROOT = "Gramme-Root";

    /** The {@link ReplicaCondition} of the partition at this node. */
    static final String COPY = "Gramme-Copy";

    /** The ids of this node and its cluster, by which a backup notices a restart on another volume. */
    static final String SOURCE = "Gramme-Source";

    static final String OCTETS = "application/octet-stream";
    private static final List<String> PARAMETERS = List.of("part", "leaves", "after", "only");
    /** As many Merkle trees as the storage caches. */
    private static final int MOST_ROOTS = 512;
    /** The most roots that are read at the same time, so that clients' requests need not wait for all of them. */
    private static final int ROOTS_AT_ONCE = 4;

    private final LocalNode node;
    private final RingAdmin ring;
    private final Buckets buckets;
    private final Backups backups;
    private final BackupPages pages;
    private final RestLimits limits;
    private final RequestRunner requestRunner;

    public BackupResource(
            LocalNode node,
            RingAdmin ring,
            Buckets buckets,
            Backups backups,
            RequestRunner requestRunner,
            RestLimits limits) {
        this.node = node;
        this.ring = ring;
        this.buckets = buckets;
        this.backups = backups;
        this.limits = limits;
        this.pages = new BackupPages(node, ring, backups);
        this.requestRunner = requestRunner;
    }

    @GET
    public Uni<Reply> overview(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BACKUP, http, () -> {
            Ring settled = ring.view().topology().settled();
            List<Integer> owned = IntStream.range(0, settled.partitions())
                    .filter(partition -> settled.owns(node.id(), partition))
                    .boxed()
                    .toList();
            // A node with more partitions would have to rebuild each tree, and evict those that anti-entropy needs.
            boolean addsRoots =
                    "true".equals(http.queryParams().get("roots")) && !owned.isEmpty() && owned.size() <= MOST_ROOTS;
            return addsRoots
                    ? roots(owned).map(roots -> Reply.json(200, overview(settled, owned, roots)))
                    : Uni.createFrom().item(() -> Reply.json(200, overview(settled, owned, null)));
        });
    }

    /** Leaves out the partitions that are not intact, or whose trees are not known at the moment. */
    private Uni<List<PartitionRoot>> roots(List<Integer> owned) {
        List<Uni<BackupReply>> asked = owned.stream()
                .map(partition -> backups.read(new BackupRequest(partition, BackupSection.ROOT, null)))
                .toList();
        return Uni.join()
                .all(asked)
                .usingConcurrencyOf(ROOTS_AT_ONCE)
                .andFailFast()
                .map(answers -> {
                    List<PartitionRoot> roots = new ArrayList<>();
                    for (int i = 0; i < answers.size(); i++) {
                        BackupReply answer = answers.get(i);
                        if (answer.root() != null && answer.condition() == ReplicaCondition.INTACT) {
                            String root = Long.toHexString(answer.root());
                            roots.add(new PartitionRoot(
                                    owned.get(i),
                                    root,
                                    answer.fence().value(),
                                    answer.purgedFence().value(),
                                    answer.dated().value()));
                        }
                    }
                    return roots;
                });
    }

    private BackupOverview overview(Ring settled, List<Integer> owned, @Nullable List<PartitionRoot> roots) {
        Map<String, Long> hints = new TreeMap<>();
        node.hints().forEach((owner, count) -> hints.put(owner.name(), count));
        ClusterView view = ring.view();
        // The backup command of 0.9 uses a feature only if its flag is set.
        return new BackupOverview(
                node.clusterName(),
                ring.cluster().clusterId(),
                node.id().name(),
                "MD5",
                settled.partitions(),
                buckets.replicas(),
                settled.version(),
                view.version().allowsPreviousRelease() ? BackupPage.PREVIOUS_FORMAT : BackupPage.FORMAT,
                /* roots= */ true,
                /* leaves= */ true,
                /* pages= */ true,
                hints.values().stream().mapToLong(Long::longValue).sum(),
                hints,
                MemberStatus.downIn(view),
                MemberStatus.partitionsWithoutMajorityIn(view),
                backups.promisedFences(),
                backups.restoreFences(),
                /* keptKeys= */ true,
                owned,
                backups.mustHandOff(node.id(), settled),
                buckets.catalogue().list(Catalogue.Kind.ANY).stream()
                        .filter(each -> !each.isRetired())
                        .map(each ->
                                BucketDescription.forBackup(each, buckets.view().ring()))
                        .toList(),
                roots,
                backups.millisSinceTransaction(),
                /* filters= */ true,
                buckets.now().wallMillis(),
                limits.keyBytes(),
                limits.valueBytes());
    }

    @GET
    @Path("{partition}")
    public Uni<Reply> page(@PathParam("partition") String number, @Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BACKUP, http, () -> {
            MultiMap parameters = http.queryParams();
            refuseUnknown(parameters, PARAMETERS);
            return pages.read(pages.parse(
                    number,
                    parameters.get("part"),
                    parameters.get("leaves"),
                    parameters.get("after"),
                    parameters.get("only")));
        });
    }

    /** Answers several requests for pages at once. */
    @GET
    @Path("pages")
    public Uni<Reply> pages(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BACKUP, http, () -> {
            refuseUnknown(http.queryParams(), List.of("page"));
            return pages.readTogether(http.queryParams().getAll("page"), KeyPathFilter.uri(http));
        });
    }

    /** Unlike the overview, these pages say when each property was set, so that a backup can merge them. */
    @GET
    @Path("catalogue")
    public Uni<Reply> catalogue(@Context RoutingContext http) {
        return requestRunner.run(MeasuredOperation.BACKUP, http, () -> {
            refuseUnknown(http.queryParams(), List.of("after"));
            String after = Objects.requireNonNullElse(http.queryParams().get("after"), "");
            byte[] page = StoredBuckets.encode(MergedCatalogue.page(buckets.catalogue(), after))
                    .array();
            return Uni.createFrom().item(Reply.of(200, Reply.Ending.OK).body(OCTETS, page));
        });
    }

    static void refuseUnknown(MultiMap given, List<String> known) {
        for (String name : given.names()) {
            if (!known.contains(name)) {
                throw ProblemKind.BAD_PARAMETER.exception(
                        "unknown parameter '" + name + "'; this path takes " + String.join(", ", known));
            }
        }
    }
}
