package dev.gramme.runtime.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.api.backup.LastBackup;
import dev.gramme.api.cluster.Diagnosis.Finding;
import dev.gramme.api.cluster.EvictedMember;
import dev.gramme.api.cluster.Explanation;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import dev.gramme.runtime.beans.AntiEntropy;
import dev.gramme.runtime.metrics.DiskSpeed;
import dev.gramme.runtime.vitals.Absence;
import dev.gramme.runtime.vitals.Vitals;
import dev.gramme.transport.DamagedFrames;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RulesTest {
    private final ExaminedCluster cluster = new ExaminedCluster();

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NEW_CONNECTIONS_FAIL", "WRONG_ADDRESS", "NOT_PROBED"}) // See ProbeRulesTest.
    void each_problem_is_found_by_its_rule_alone(Rule rule) {
        String expected = cause(rule);
        List<Finding> findings = cluster.findings();

        // A member that blocks a change is also down.
        assertThat(findings).hasSize(rule == Rule.RING_CHANGE_BLOCKED ? 2 : 1);
        Finding found = findings.getLast();
        assertThat(found.rule()).isEqualTo(rule.id());
        assertThat(found.title() + found.advice()).contains(expected);
        Explanation explanation = found.explanation();
        assertThat(explanation.check().isEmpty())
                .as("possible causes come with a way to tell them apart")
                .isEqualTo(explanation.possibleCauses().isEmpty());
        assertThat(found.title() + explanation.observed() + explanation.cause())
                .doesNotContainPattern("probably|perhaps|Possible");
    }

    /** Causes the problem of a rule, and returns words that its finding must have. */
    private String cause(Rule rule) {
        return switch (rule) {
            case MEMBER_REFUSED -> {
                cluster.silence();
                cluster.standing = "leaving-for-restart";
                cluster.absence = new Absence("", "the keys differ", true);
                yield "n1 reports: The keys differ.";
            }
            case MEMORY_PRESSURE -> {
                cluster.resource = Vitals.Resource.HEAP;
                cluster.machine = new Vitals.Machine(0.15, 0, 0);
                yield "89 of 100 MiB stay in use. Cause: The heap is too small";
            }
            case PACKET_LOSS -> {
                cluster.machine = new Vitals.Machine(0, 0, 0.05);
                cluster.links.put("n1>n2", new Vitals.PeerView(0.2, 0.1, 0, 0, null, 0, 0, 20, 0));
                yield "n2, which misses or retransmits 5%";
            }
            case NEW_CONNECTIONS_FAIL, WRONG_ADDRESS, NOT_PROBED -> throw new AssertionError("needs probes");
            case NAME_NOT_RESOLVED, LARGE_MESSAGES_LOST -> {
                cluster.problems.add(rule.problem("its own words"));
                yield "Its own words.";
            }
            case DAMAGED_MESSAGES -> {
                cluster.damagedFrames.put("n1", new DamagedFrames.Count(3, 5));
                yield "n2 has rejected 3 batches from n1 (the latest 5 s ago)";
            }
            case MISSING_ZONE -> {
                cluster.zone = "default";
                yield "No zone is set for n2";
            }
            case MEMBER_DOWN -> {
                cluster.silence();
                yield "n2 is down";
            }
            case DISK_FULL -> {
                cluster.writable = false;
                cluster.freePercent = 0;
                yield "n2 can't write to its disk";
            }
            case DISK_FILLING -> {
                cluster.freePercent = 8;
                yield "n2 is 92% full";
            }
            case SLOW_DISK -> {
                cluster.disk = new DiskSpeed(200, 0);
                yield "n2 is slow: a typical fsync takes 200 ms";
            }
            case MERGES_BEHIND -> {
                cluster.mergeThrottle = 0.5;
                yield "n2 holds back writes 50%";
            }
            case MEMBER_NOT_RESPONDING -> {
                cluster.liveness = "suspect";
                cluster.lastHeardMillis = 11_000;
                yield "n2 is not responding";
            }
            case UNDER_REPLICATED -> {
                cluster.replicas = 5;
                yield "3 members for 5 replicas";
            }
            case SINGLE_COPIES -> {
                cluster.replicas = 1;
                yield "a single copy, although the ring has 3 members";
            }
            case RESTART_LOOP -> {
                cluster.secondsSinceRestarts = List.of(1_200L, 1_160L, 1_120L);
                cluster.uptimeSeconds = 1_120;
                cluster.followsCrash = true;
                yield "n2 has restarted 3 times in the last 20 min";
            }
            case SHARED_ADDRESS -> {
                cluster.http = "n1:8470";
                yield "n1, n2 advertise the same REST address";
            }
            case BACKUP_FAILED -> {
                cluster.failedBackup = new LastBackup(600, 900);
                yield "knows of a complete one";
            }
            case HOT_KEY -> {
                cluster.keyWritesPerSecond = 9_000;
                yield "carts/ann gets 90% of all writes";
            }
            case MANY_SIBLINGS -> {
                cluster.siblings = 40;
                yield "carts/ann has 40 siblings";
            }
            case CLOCK_SKEW -> {
                cluster.clockAheadMillis = -7_000;
                yield "n2 is 7 s behind";
            }
            case STREAM_LAG -> {
                cluster.changesLagMillis = 20_000;
                yield "stream is 20 s behind";
            }
            case SITE_LAG -> {
                cluster.siteLagMillis = 90_000;
                yield "west has been behind for 1 min 30 s";
            }
            case PURGE_BLOCKED -> {
                cluster.purgesBlockedMillis = 7_200_000;
                yield "blocked for 2 h";
            }
            case BACKUP_OVERDUE -> {
                cluster.lastBackup = new LastBackup(7_200, 900);
                yield "backup is 2 h";
            }
            case MEMBER_EVICTED -> {
                cluster.inRing = false;
                cluster.eviction = new EvictedMember("n2", "returned", "n2 has returned", "n2 is handing off its data");
                yield "n2 is handing off its data. Purges of tombstones wait until n2";
            }
            case RING_CHANGE_BLOCKED -> {
                cluster.isChanging = true;
                cluster.liveness = "down";
                yield "can't finish without n2";
            }
            case SCARCE_RESOURCE -> {
                cluster.usedResource = 95;
                yield "n2 is running out of widgets";
            }
            case MEMBER_DEGRADED -> {
                cluster.pausedShare = 0.33;
                yield "n2 is degraded: it was paused 33% of the time";
            }
            case BAD_LINK -> {
                cluster.links.put("n3>n2", new Vitals.PeerView(0, 0.5, 0, 10, "refused", 0, 0, 20, 0));
                yield "n3 has had no connection to n2 for 10 s (refused)";
            }
            case REQUESTS_FAILING -> {
                cluster.timeOut(20, 100);
                yield "20% of the requests to n2 failed";
            }
            case REQUESTS_REFUSED -> {
                cluster.fail(20, Problem.of(ProblemKind.BAD_KEY, ""));
                yield "2% of the requests to n2 were refused: the key is not valid";
            }
            case SLOW_REQUESTS -> {
                cluster.requests = new Vitals.Requests(100, 0, 20);
                yield "20% of the requests to n2 took over a second";
            }
            case TASK_STALLED -> {
                cluster.stalls.add(Vitals.Stall.of("Knitting", 50, ""));
                yield "Knitting has made no progress on n2 for 50 s";
            }
            case DISK_DAMAGE,
                    INBOUND_BLOCKED,
                    OUTBOUND_BLOCKED,
                    NOT_ACCEPTED,
                    DUPLICATE_ID,
                    DISK_ROLLED_BACK,
                    EMPTY_DIRECTORY,
                    STRAY_WRITES,
                    LOG_STALLED,
                    MIXED_SETTINGS,
                    CERTIFICATE_EXPIRING,
                    IDENTITY_PROVIDER,
                    ERASURE_LATE,
                    WRONG_CLOCK,
                    SCALING_BLOCKED,
                    FOREIGN_VOLUME,
                    UNSECURED,
                    NODE_PROBLEM -> {
                cluster.problems.add(rule.problem("its own words"));
                yield "Its own words.";
            }
            case DATA_LOST -> {
                cluster.problems.add(rule.problem(AntiEntropy.DATA_LOST));
                yield "gramme accept-loss";
            }
            case RESTARTING -> {
                cluster.liveness = "down";
                cluster.standing = "leaving-for-restart";
                yield "n2 has announced a stop";
            }
            case REBUILDING -> {
                cluster.partitionsLacking = 4;
                yield "n2 is rebuilding 4 partitions";
            }
            case RING_CHANGE -> {
                cluster.isChanging = true;
                yield "The ring is changing";
            }
            case MIXED_VERSIONS -> {
                cluster.version = "0.4.0";
                yield "0.4.0 runs on n2";
            }
            case NO_REPORT -> {
                cluster.reports = false;
                cluster.links.put("n1>n2", new Vitals.PeerView(0.2, 0.1, 0, 0, null, 0, 0, 20, 0));
                yield "n2 could not be checked";
            }
        };
    }

    @Test
    void figures_within_the_thresholds_and_a_brief_suspicion_are_no_finding() {
        cluster.liveness = "suspect";
        assertThat(cluster.findings()).isEmpty();
    }

    @Test
    void the_only_busy_key_of_a_quiet_cluster_is_not_hot() {
        cluster.allPerSecond = 15;
        cluster.keyReadsPerSecond = 15;
        cluster.keyWritesPerSecond = 15;
        assertThat(cluster.findings()).isEmpty();
    }

    @Test
    void a_late_report_is_no_clock_skew() {
        cluster.clockAheadMillis = 5_000;
        cluster.askingMillis = 5_000;
        assertThat(cluster.findings()).isEmpty();
    }

    @Test
    void a_node_that_has_left_is_not_down() {
        cluster.inRing = false;
        cluster.liveness = "down";
        assertThat(cluster.findings()).isEmpty();
    }

    @Test
    void a_node_that_waits_to_join_is_named() {
        cluster.inRing = false;
        assertThat(cluster.findings())
                .map(Finding::title)
                .singleElement()
                .asString()
                .contains("n2 is not in the ring");
    }

    @Test
    void restarts_that_take_the_majority_away_are_an_outage() {
        cluster.standing = "leaving-for-restart";
        cluster.standingOfN3 = "leaving-for-restart";
        assertThat(cluster.findings()).map(Finding::level).containsExactly("critical", "critical");
    }

    @Test
    void a_restart_that_never_ends_is_an_outage() {
        cluster.silence();
        cluster.standing = "leaving-for-restart";
        cluster.lastHeardMillis = 301_000;
        assertThat(cluster.findings())
                .map(Finding::title)
                .singleElement()
                .asString()
                .contains("n2 is down");
    }

    @Test
    void an_fsync_that_never_returns_is_a_slow_disk() {
        cluster.disk = new DiskSpeed(0, 12_000);
        assertThat(cluster.findings())
                .map(Finding::title)
                .singleElement()
                .asString()
                .contains("in progress for 12 s");
    }

    @Test
    void reads_make_a_key_hot_too() {
        cluster.keyReadsPerSecond = 5_000;
        assertThat(cluster.findings())
                .map(Finding::title)
                .singleElement()
                .asString()
                .contains("50% of all reads");
    }

    @Test
    void a_problem_of_a_newer_version_is_still_shown() {
        cluster.problems.add(new NodeProblem("not-invented-yet", "text"));
        assertThat(cluster.findings())
                .map(Finding::title)
                .singleElement()
                .asString()
                .contains("n2 reported a problem");
    }

    @Test
    void the_worst_findings_come_first() {
        assertThat(Stream.of(Rule.values()).map(Rule::level).map(List.of("critical", "warning", "info")::indexOf))
                .isSorted();
    }
}
