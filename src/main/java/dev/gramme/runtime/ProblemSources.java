package dev.gramme.runtime;

import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.beans.TokenKeys;
import dev.gramme.runtime.doctor.NodeProblem;
import dev.gramme.runtime.doctor.Rule;
import dev.gramme.runtime.follow.FollowLoop;
import dev.gramme.runtime.log.QueuedLogs;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.metrics.LoadMeters;
import dev.gramme.runtime.security.ClusterKeys;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.security.OpenAccess;
import dev.gramme.runtime.security.PlainTraffic;
import dev.gramme.runtime.settings.SettingsWatch;
import dev.gramme.runtime.vitals.Isolation;
import dev.gramme.runtime.vitals.VitalsWatch;
import dev.gramme.storage.NodeStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks the parts of a running node for their problems, on behalf of the health checks and {@code gramme doctor}.
 *
 * <p>A problem is one line of text for the operator. For the doctor, each is also labelled with the {@link Rule} under
 * which it is shown.
 */
final class ProblemSources {
    private final ControlLoop control;
    private final NodeStorage storage;
    private final AntiEntropy antiEntropy;
    private final SeedResolver seeds;
    private final SettingsWatch settingsWatch;
    private final Optional<FollowLoop> following;
    private final NodeCertificates certificates;
    private final NodeEnvironment environment;
    private final OpenAccess openAccess;
    private final PlainTraffic plainTraffic;
    private final ClusterKeys clusterKeys;
    private final Optional<String> whyNotFounding;
    private final VitalsWatch vitals;
    private final LoadMeters meters;
    private volatile TokenKeys tokenKeys = Optional::empty;

    ProblemSources(
            ControlLoop control,
            NodeStorage storage,
            AntiEntropy antiEntropy,
            SeedResolver seeds,
            SettingsWatch settingsWatch,
            Optional<FollowLoop> following,
            NodeCertificates certificates,
            NodeEnvironment environment,
            OpenAccess openAccess,
            PlainTraffic plainTraffic,
            ClusterKeys clusterKeys,
            Optional<String> whyNotFounding,
            VitalsWatch vitals,
            LoadMeters meters) {
        this.control = control;
        this.storage = storage;
        this.antiEntropy = antiEntropy;
        this.seeds = seeds;
        this.settingsWatch = settingsWatch;
        this.following = following;
        this.certificates = certificates;
        this.environment = environment;
        this.openAccess = openAccess;
        this.plainTraffic = plainTraffic;
        this.clusterKeys = clusterKeys;
        this.whyNotFounding = whyNotFounding;
        this.vitals = vitals;
        this.meters = meters;
    }

    /** Adds a source in the HTTP layer, which exists apart from the node's parts. */
    void include(TokenKeys keys) {
        tokenKeys = keys;
    }

    /**
     * The problems of the cluster, and of this node's disk. While this node knows no ring, also the reasons why it
     * can't find one.
     */
    List<NodeProblem> problems() {
        ClusterSnapshot cluster = control.cluster();
        List<NodeProblem> problems = new ArrayList<>();
        for (String text : cluster.problems()) {
            problems.add(
                    (text.startsWith(MemberWarnings.DUPLICATE) ? Rule.DUPLICATE_ID : Rule.NODE_PROBLEM).problem(text));
        }
        cluster.rejectedPeers().problem().map(Rule.FOREIGN_VOLUME::problem).ifPresent(problems::add);
        vitals.isolation().map(ProblemSources::problemOf).ifPresent(problems::add);
        NodeHealth.ofDisk(storage.status()).ifPresent(problems::add);
        if (!antiEntropy.lostPartitions().isEmpty()) {
            problems.add(Rule.DATA_LOST.problem(AntiEntropy.DATA_LOST));
        }
        environment.epochs().rollback().map(Rule.DISK_ROLLED_BACK::problem).ifPresent(problems::add);
        environment.reports().unorderedWrites().map(Rule.STRAY_WRITES::problem).ifPresent(problems::add);
        if (vitals.isolation().isEmpty()) {
            // Its advice is to remove the missing owners, which is wrong if this node is the one that is cut off.
            antiEntropy.rebuild().obstacle().map(Rule.NODE_PROBLEM::problem).ifPresent(problems::add);
        }
        problems.addAll(Rule.NODE_PROBLEM.problems(seeds.problems()));
        problems.addAll(Rule.MIXED_SETTINGS.problems(settingsWatch.problems()));
        following.ifPresent(loop -> problems.addAll(Rule.SCALING_BLOCKED.problems(loop.problems())));
        problems.addAll(Rule.CERTIFICATE_EXPIRING.problems(certificates.problems()));
        environment.clock().problem().map(Rule.WRONG_CLOCK::problem).ifPresent(problems::add);
        if (environment.accessKeys() == null) {
            problems.add(Rule.NODE_PROBLEM.problem(NodeHealth.ASKING_FOR_KEYS));
        }
        QueuedLogs.problem(meters).map(Rule.LOG_STALLED::problem).ifPresent(problems::add);
        openAccess.warning().map(Rule.UNSECURED::problem).ifPresent(problems::add);
        if (environment.accessKeys() instanceof AccessKeyTable keys && !keys.isOpen()) {
            clusterKeys.warningWithAccessKeys().map(Rule.UNSECURED::problem).ifPresent(problems::add);
        }
        plainTraffic.warning().map(Rule.UNSECURED::problem).ifPresent(problems::add);
        if (cluster.ring().topology().settled().version() == 0) {
            problems.addAll(Rule.NODE_PROBLEM.problems(whyNoRing(cluster.ring())));
        }
        return problems;
    }

    private static NodeProblem problemOf(Isolation isolation) {
        Rule rule = switch (isolation.cause()) {
            case REFUSAL -> Rule.NOT_ACCEPTED;
            case INBOUND_BLOCK -> Rule.INBOUND_BLOCKED;
            case OUTBOUND_BLOCK -> Rule.OUTBOUND_BLOCKED;
            case LARGE_MESSAGES -> Rule.LARGE_MESSAGES_LOST;
            case NAMES -> Rule.NAME_NOT_RESOLVED;
        };
        return rule.problem(isolation.text());
    }

    /** Adds what is worth a look, but fails no health check: an empty directory is also how a disk is replaced. */
    List<NodeProblem> forDoctor() {
        List<NodeProblem> problems = problems();
        environment.epochs().emptyStart().map(Rule.EMPTY_DIRECTORY::problem).ifPresent(problems::add);
        tokenKeys.problem().map(Rule.IDENTITY_PROVIDER::problem).ifPresent(problems::add);
        return problems;
    }

    private List<String> whyNoRing(RingStatus ring) {
        List<String> reasons = new ArrayList<>(ring.waitingFor());
        whyNotFounding.ifPresent(reasons::add);
        environment.bridge().transport().contacts().values().stream()
                .filter(seed -> !seed.lastError().isEmpty())
                .forEach(seed -> reasons.add("the seed " + seed.address() + ": " + seed.lastError()));
        return reasons;
    }
}
