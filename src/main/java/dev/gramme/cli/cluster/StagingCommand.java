package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Plan;
import dev.gramme.api.cluster.RingRequest;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands of {@code gramme cluster} that stage a change of the ring, and print the resulting plan. */
abstract class StagingCommand extends ClientCommand {

    int stage(String change, Record request) {
        Plan plan = restClient.post("/v1/cluster/" + change, request, Plan.class);
        output.print(plan, PlanTable.of(plan));
        return ExitStatus.OK;
    }

    @Command(
            name = "leave",
            description = {
                "Stage the departure of a node, which hands over its partitions first.",
                "Prints the resulting plan. Nothing changes until it is committed."
            })
    static final class Leave extends StagingCommand {
        @Parameters(paramLabel = "NODE", arity = "0..1", description = "Node that leaves (default: the node at --url).")
        private @Nullable String node;

        @Override
        public Integer call() {
            return stage("leave", new RingRequest.Leave(node));
        }
    }

    @Command(
            name = "evict",
            description = {
                "Stage the eviction of an absent node, which may return.",
                "The other members restore its copies, and nothing that it holds is lost. Tombstones are not purged"
                        + " until it has rejoined or is removed. Prints the resulting plan. Nothing changes until it is committed."
            })
    static final class Evict extends StagingCommand {
        @Parameters(paramLabel = "NODE", description = "Member that is down.")
        private String node = "";

        @Override
        public Integer call() {
            return stage("evict", new RingRequest.Evict(node));
        }
    }

    @Command(
            name = "remove",
            description = {
                "Stage the removal of a dead node.",
                "The new owners of its partitions copy them from the other replicas. Prints the resulting plan. Nothing"
                        + " changes until it is committed."
            })
    static final class Remove extends StagingCommand {
        @Option(
                names = "--force",
                required = true,
                description =
                        "Confirm that data which only this node has will be lost. If the node is alive, use leave instead.")
        private boolean force;

        @Parameters(paramLabel = "NODE", description = "Node that will not come back.")
        private String node = "";

        @Override
        public Integer call() {
            return stage("remove", new RingRequest.Remove(node, force));
        }
    }

    @Command(
            name = "replace",
            description = {
                "Stage the replacement of a dead node by a new one.",
                "NEW takes over exactly the partitions of OLD, and copies them from the other replicas. Prints the"
                        + " resulting plan. Nothing changes until it is committed."
            })
    static final class Replace extends StagingCommand {
        @Parameters(index = "0", paramLabel = "OLD", description = "Node that is down and will not come back.")
        private String old = "";

        @Parameters(index = "1", paramLabel = "NEW", description = "New node that is waiting to join.")
        private String successor = "";

        @Override
        public Integer call() {
            return stage("replace", new RingRequest.Replace(old, successor));
        }
    }

    @Command(
            name = "weight",
            description = {
                "Stage a new weight for a node, its capacity relative to the others.",
                "Prints the resulting plan. Nothing changes until it is committed."
            })
    static final class Weight extends StagingCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "Node to change.")
        private String node = "";

        @Parameters(
                index = "1",
                paramLabel = "WEIGHT",
                description = "New weight, from 1 to 1000. Nodes have 100 by default.")
        private int weight;

        @Override
        public Integer call() {
            return stage("weight", new RingRequest.Weight(node, weight));
        }
    }

    @Command(
            name = "zone",
            description = {
                "Stage a new zone for a node.",
                "Prints the resulting plan. Nothing changes until it is committed."
            })
    static final class Zone extends StagingCommand {
        @Parameters(index = "0", paramLabel = "NODE", description = "Node to change.")
        private String node = "";

        @Parameters(index = "1", paramLabel = "ZONE", description = "New zone, such as a rack or a site.")
        private String zone = "";

        @Override
        public Integer call() {
            return stage("zone", new RingRequest.Zone(node, zone));
        }
    }

    @Command(
            name = "replicas",
            description = {
                "Stage a new number of copies of each key (N).",
                "Prints the resulting plan. Nothing changes until it is committed."
            })
    static final class Replicas extends StagingCommand {
        @Parameters(paramLabel = "N", description = "New number of copies, from 1 to 16.")
        private int replicas;

        @Override
        public Integer call() {
            return stage("replicas", new RingRequest.Replicas(replicas));
        }
    }
}
