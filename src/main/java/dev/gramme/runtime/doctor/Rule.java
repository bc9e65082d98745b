package dev.gramme.runtime.doctor;

import dev.gramme.api.cluster.Diagnosis;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.model.ring.RemovalAdvice;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/**
 * The rules of {@code gramme doctor}, which diagnoses a cluster for its operator. Each rule looks at the status and the
 * members' reports ({@link Evidence}), and adds a <em>finding</em>, a title with an {@link Explanation}, for each
 * problem that it sees. The rules are in the order in which findings are shown: the worst first, and causes before
 * their effects.
 *
 * <p>A {@link ReportedProblems} rule checks nothing itself, but shows the problems that nodes have reported under its
 * id.
 *
 * <p>To add a rule, declare it here, and give it a section in docs/alerts.md and a case in {@code RulesTest}. If it
 * needs more from the members, add a field to {@link NodeFacts}.
 */
@SuppressWarnings("ImmutableEnumChecker") // The checks are functions without state.
public enum Rule {
    DATA_LOST(Level.CRITICAL, new ReportedProblems("Data is lost on %s")),

    FOREIGN_VOLUME(
            Level.CRITICAL,
            new ReportedProblems("Data directories that don't belong together are reported by %s")
                    .possibly(
                            "Compare the cluster ids in `gramme status` at each node, and their mounts (`findmnt -T DIRECTORY`).",
                            "Nodes started before their volumes were mounted. The refused one may then have the real data.",
                            "A volume is from an earlier installation, or from a snapshot.",
                            "Two clusters have the same name and key.")),
    INBOUND_BLOCKED(Level.CRITICAL, new ReportedProblems("The other members can't connect to %s")),
    OUTBOUND_BLOCKED(Level.CRITICAL, new ReportedProblems("Connections to other members fail at %s")),
    NOT_ACCEPTED(Level.CRITICAL, new ReportedProblems("Other members don't accept %s")),
    NAME_NOT_RESOLVED(Level.CRITICAL, NetworkRules::unresolvedNames),
    MEMBER_REFUSED(Level.CRITICAL, AbsenceRules::refused),
    MEMBER_DOWN(Level.CRITICAL, AbsenceRules::down),
    DISK_FULL(Level.CRITICAL, DiskRules::full),
    DISK_DAMAGE(
            Level.WARNING,
            new ReportedProblems("Files are damaged or unreadable on %s")
                    .possibly(
                            "Read the kernel's log (`dmesg`), and run `gramme scrub --now --watch` at the node.",
                            "The disk or its file system is failing.",
                            "Another program has changed the files, or their permissions.")),
    DISK_ROLLED_BACK(
            Level.WARNING,
            new ReportedProblems("The disk was rolled back on %s")
                    .possibly(
                            "Check which volume is mounted (`findmnt -T DIRECTORY`), and whether the machine has lost power.",
                            "A snapshot or an older copy of the directory was restored, or an earlier volume was mounted again.",
                            "The disk ignores fsync, and has lost its cache.")),
    EMPTY_DIRECTORY(
            Level.WARNING,
            new ReportedProblems("The data directory was empty at the start of %s")
                    .possibly(
                            "Run `findmnt -T DIRECTORY` on its machine.",
                            "Its volume is not mounted, or `--data` names another directory.",
                            "Its disk was replaced or erased.")),
    DISK_FILLING(Level.WARNING, DiskRules::filling),
    SLOW_DISK(Level.WARNING, DiskRules::slow),
    MERGES_BEHIND(Level.WARNING, DiskRules::mergesBehind),
    SCARCE_RESOURCE(Level.WARNING, ResourceRules::scarce),
    MEMORY_PRESSURE(Level.WARNING, ResourceRules::memoryPressure),
    LARGE_MESSAGES_LOST(Level.WARNING, NetworkRules::largeMessagesLost),
    DAMAGED_MESSAGES(Level.WARNING, NetworkRules::damagedMessages),
    PACKET_LOSS(Level.WARNING, ResourceRules::packetLoss),
    RESTART_LOOP(Level.WARNING, RestartRules::loop),
    MEMBER_DEGRADED(Level.WARNING, DegradedMembers::find),
    BAD_LINK(Level.WARNING, LinkMap::findBadLinks),
    MEMBER_NOT_RESPONDING(Level.WARNING, AbsenceRules::notResponding),
    NEW_CONNECTIONS_FAIL(Level.WARNING, ProbeRules::needsProbes),
    WRONG_ADDRESS(Level.WARNING, ProbeRules::needsProbes),
    DUPLICATE_ID(Level.WARNING, new ReportedProblems("A second node uses the id of a member")),
    SHARED_ADDRESS(Level.WARNING, MemberRules::sharedAddress),
    MEMBER_EVICTED(Level.WARNING, RingRules::eviction),
    UNDER_REPLICATED(Level.WARNING, RingRules::tooFewMembers),
    SINGLE_COPIES(Level.WARNING, RingRules::singleReplicas),
    MISSING_ZONE(Level.WARNING, RingRules::missingZones),
    STRAY_WRITES(Level.WARNING, new ReportedProblems("Plain writes to strong buckets were found on %s")),
    HOT_KEY(Level.WARNING, KeyRules::hot),
    MANY_SIBLINGS(Level.WARNING, KeyRules::manySiblings),
    WRONG_CLOCK(
            Level.WARNING,
            new ReportedProblems("The clock is not trusted on %s")
                    .possibly(
                            MemberRules.COMPARE_CLOCKS,
                            "Its clock is wrong.",
                            "Most other clocks are wrong in the same way.")),
    CLOCK_SKEW(Level.WARNING, MemberRules::clockSkew),
    MIXED_SETTINGS(Level.WARNING, new ReportedProblems("The members are configured inconsistently")),
    CERTIFICATE_EXPIRING(Level.WARNING, new ReportedProblems("A certificate needs attention on %s")),
    IDENTITY_PROVIDER(Level.WARNING, new ReportedProblems("The identity provider's keys can't be fetched on %s")),
    REQUESTS_FAILING(Level.WARNING, RequestRules::failing),
    REQUESTS_REFUSED(Level.WARNING, RequestRules::refused),
    SLOW_REQUESTS(Level.WARNING, RequestRules::slow),
    TASK_STALLED(Level.WARNING, new OverdueWork("%s has made no progress on %3$s for %2$s")),
    STREAM_LAG(Level.WARNING, new OverdueWork("%s is %s behind")),
    SITE_LAG(Level.WARNING, new OverdueWork("%s has been behind for %s")),
    PURGE_BLOCKED(Level.WARNING, new OverdueWork("%s has been blocked for %s")),
    ERASURE_LATE(Level.WARNING, new ReportedProblems("Deleted data may not be erased in time")),
    BACKUP_FAILED(Level.WARNING, BackupRules::failed),
    BACKUP_OVERDUE(Level.WARNING, BackupRules::overdue),
    RING_CHANGE_BLOCKED(Level.WARNING, RingRules::changeBlocked),
    SCALING_BLOCKED(Level.WARNING, new ReportedProblems("Scaling or stopping has to wait on %s")),
    UNSECURED(Level.WARNING, new ReportedProblems("Access keys or TLS are missing on %s")),
    LOG_STALLED(Level.WARNING, new ReportedProblems("Log output is stalled on %s")),
    NODE_PROBLEM(Level.WARNING, ReportedProblems::others),
    RESTARTING(Level.INFO, RestartRules::single),
    REBUILDING(Level.INFO, DiskRules::rebuilding),
    RING_CHANGE(Level.INFO, RingRules::change),
    MIXED_VERSIONS(Level.INFO, MemberRules::mixedVersions),
    NOT_PROBED(Level.INFO, ProbeRules::needsProbes),
    NO_REPORT(Level.INFO, MemberRules::noReport);

    private enum Level {
        CRITICAL,
        WARNING,
        INFO
    }

    interface Check {
        void apply(Evidence evidence, Findings findings);
    }

    private final Level level;
    private final Check check;

    Rule(Level level, Check check) {
        this.level = level;
        this.check = check;
    }

    /** Applies all rules. */
    public static Diagnosis diagnose(Evidence evidence) {
        List<Diagnosis.Finding> all = new ArrayList<>();
        for (Rule rule : values()) {
            rule.check.apply(evidence, new Findings(rule, all));
        }
        all.replaceAll(finding -> withoutUnsafeAdvice(finding, evidence));
        return new Diagnosis(evidence.status().seenBy(), all, new LinkMap(evidence).rows());
    }

    /** A finding may quote a node that advises a removal from its own view alone. All reports must agree with it. */
    private static Diagnosis.Finding withoutUnsafeAdvice(Diagnosis.Finding finding, Evidence evidence) {
        Explanation before = finding.explanation();
        Explanation after = new Explanation(
                RemovalAdvice.keptOnlyIf(evidence::mayAdviseRemoval, before.observed()),
                before.cause(),
                before.possibleCauses(),
                before.check(),
                RemovalAdvice.keptOnlyIf(evidence::mayAdviseRemoval, before.remedy())
                        .replaceFirst("^\\. ?", ""));
        return Diagnosis.Finding.of(finding.rule(), finding.level(), finding.nodes(), finding.title(), after);
    }

    /** The name in the REST API and in the manual, such as {@code slow-disk}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether its findings can explain the symptoms that later rules find. */
    boolean isCause() {
        return level == Level.CRITICAL
                || EnumSet.of(
                                DISK_DAMAGE,
                                SLOW_DISK,
                                MERGES_BEHIND,
                                SCARCE_RESOURCE,
                                MEMORY_PRESSURE,
                                LARGE_MESSAGES_LOST,
                                PACKET_LOSS,
                                RESTART_LOOP,
                                MEMBER_DEGRADED,
                                BAD_LINK,
                                MEMBER_NOT_RESPONDING,
                                UNDER_REPLICATED,
                                HOT_KEY,
                                WRONG_CLOCK)
                        .contains(this);
    }

    String level() {
        return level.name().toLowerCase(Locale.ROOT);
    }

    /** Labels a problem that this node has recognised itself, so that the doctor shows it under this rule. */
    public NodeProblem problem(String text) {
        return new NodeProblem(id(), text);
    }

    public List<NodeProblem> problems(List<String> texts) {
        return texts.stream().map(this::problem).toList();
    }
}
