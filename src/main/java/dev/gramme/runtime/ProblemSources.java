package dev.gramme.runtime;

import dev.gramme.protocol.controlplane.identity.Disputes;
import dev.gramme.protocol.controlplane.transition.RingStatus;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.doctor.NodeProblem;
import dev.gramme.runtime.doctor.Rule;
import dev.gramme.runtime.follow.FollowLoop;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.security.OpenAccess;
import dev.gramme.runtime.security.PlainTraffic;
import dev.gramme.runtime.settings.SettingDisagreements;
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
            PlainTraffic plainTraffic) {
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
    }

    /**
     * The problems of the cluster, and of this node's disk. While this node knows no ring, also the reasons why it
     * can't find one.
     */
    List<String> problems() {
        List<String> problems = new ArrayList<>(control.cluster().problems());
        String ofDisk = NodeHealth.ofDisk(storage.status());
        if (!ofDisk.isEmpty()) {
            problems.add(ofDisk);
        }
        if (!antiEntropy.lostPartitions().isEmpty()) {
            problems.add(AntiEntropy.DATA_LOST);
        }
        environment.marks().rollback().ifPresent(problems::add);
        antiEntropy.rebuild().obstacle().ifPresent(problems::add);
        problems.addAll(seeds.problems());
        problems.addAll(settingsWatch.problems());
        following.ifPresent(loop -> problems.addAll(loop.problems()));
        problems.addAll(certificates.problems());
        environment.clock().problem().ifPresent(problems::add);
        if (environment.accessKeys() == null) {
            problems.add(NodeHealth.ASKING_FOR_KEYS);
        }
        openAccess.warning().ifPresent(problems::add);
        plainTraffic.warning().ifPresent(problems::add);
        RingStatus ring = control.cluster().ring();
        if (ring.topology().settled().version() == 0) {
            problems.addAll(ring.waitingFor());
            environment.bridge().transport().contacts().values().stream()
                    .filter(seed -> !seed.lastError().isEmpty())
                    .forEach(seed -> problems.add("the seed " + seed.address() + ": " + seed.lastError()));
        }
        return problems;
    }

    List<NodeProblem> withRules() {
        return problems().stream().map(text -> ruleOf(text).problem(text)).toList();
    }

    /** Finds the rule for one of the {@link #problems} by its source. */
    private Rule ruleOf(String problem) {
        if (problem.equals(AntiEntropy.DATA_LOST)) {
            return Rule.DATA_LOST;
        }
        if (problem.equals(NodeHealth.DISK_FULL)) {
            return Rule.DISK_FULL;
        }
        if (problem.equals(NodeHealth.ofDisk(storage.status()))) {
            return Rule.DISK_DAMAGE;
        }
        if (environment.marks().rollback().equals(Optional.of(problem))) {
            return Rule.DISK_ROLLED_BACK;
        }
        if (problem.startsWith(Disputes.PREFIX)) {
            return Rule.FOREIGN_VOLUME;
        }
        if (problem.startsWith(SettingDisagreements.PREFIX)) {
            return Rule.MIXED_SETTINGS;
        }
        if (following.map(FollowLoop::problems).orElse(List.of()).contains(problem)) {
            return Rule.SCALING_BLOCKED;
        }
        if (environment.clock().problem().equals(Optional.of(problem))) {
            return Rule.WRONG_CLOCK;
        }
        if (certificates.problems().contains(problem)) {
            return Rule.CERTIFICATE_EXPIRING;
        }
        if (List.of(openAccess.warning(), plainTraffic.warning()).contains(Optional.of(problem))) {
            return Rule.UNSECURED;
        }
        return Rule.NODE_PROBLEM;
    }
}
