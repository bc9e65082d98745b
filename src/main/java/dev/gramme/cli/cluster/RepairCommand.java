package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.ClusterRepairs;
import dev.gramme.api.cluster.RepairSums;
import dev.gramme.api.cluster.Repairs;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.TableFlag;
import dev.gramme.cli.TextTable;
import dev.gramme.model.text.Units;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.rest.MemberAddress;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RingMembers;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code gramme repair}: shows or triggers anti-entropy. Each node reports only its own exchanges of Merkle trees, so
 * the command asks every member of the ring directly, and goes on without those that do not answer.
 */
@Command(
        name = "repair",
        description = {
            "Show the results of anti-entropy, or repair everything now.",
            "By default, show what every member of the ring has compared and repaired since its start. With --now,"
                    + " each member compares all its partitions with every other owner, and differences are repaired on"
                    + " both sides."
        },
        exitCodeList = {
            "0:shown, or with --watch: the repair is complete",
            "1:with --watch: a comparison failed",
            "4:one or more members did not answer"
        })
public final class RepairCommand extends ClientCommand {
    static final String PATH = "/v1/cluster/repair";
    private static final int POLL_MILLIS = 500;
    private static final int BAR_WIDTH = 24;

    @Option(names = "--node", description = "Ask only the node at --url, not every member of the ring.")
    private boolean nodeAlone;

    @Option(names = "--now", description = "Compare and repair everything now.")
    private boolean now;

    @Option(
            names = "--bucket",
            paramLabel = "BUCKET",
            description = "With --now: repair only keys of this bucket or table.")
    private @Nullable String bucket;

    @Mixin
    private TableFlag tableFlag = new TableFlag();

    @Option(
            names = {"-w", "--watch"},
            description = "Show the progress until the repair is complete.")
    private boolean watch;

    private final List<Node> nodes = new ArrayList<>();
    /** The members that did not answer, each with its error. */
    private final SortedMap<String, String> unanswered = new TreeMap<>();

    /** A node and its latest report. */
    private static final class Node {
        final String id;
        final RestClient restClient;
        final Set<Repairs.Exchange> failedBefore;
        Repairs report;

        /** @throws dev.gramme.tools.rest.RestClient.RequestFailedException if the node does not answer */
        Node(String id, RestClient restClient) {
            this.id = id;
            this.restClient = restClient;
            this.report = restClient.get(PATH, Repairs.class);
            this.failedBefore = failed(report);
        }

        long left() {
            return report.sums().left();
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        require(bucket == null || now, "--bucket requires --now");
        if (bucket != null) {
            bucket = tableFlag.forReading(bucket, restClient).bucket();
        }
        if (nodeAlone) {
            nodes.add(new Node("the node", restClient));
        } else {
            askEveryMember();
        }
        if (now) {
            String query = bucket == null ? "" : "?bucket=" + URLEncoder.encode(bucket, StandardCharsets.UTF_8);
            sendToEach(node -> node.restClient.post(PATH + query, RepairSums.class));
        }
        refresh();
        if (watch) {
            watchUntilDone();
        }
        return printResult();
    }

    private void askEveryMember() {
        RingMembers members = RingMembers.find(restClient);
        unanswered.putAll(members.absent());
        for (MemberAddress member : members.found()) {
            RestClient alone = restClient.to(member.url());
            try {
                Node node = new Node(member.id(), alone);
                String answering = node.report.sums().node();
                if (answering.equals(member.id())) {
                    nodes.add(node);
                } else {
                    unanswered.put(member.id(), answering + " answers at " + member.url());
                }
            } catch (RestClient.RequestFailedException e) {
                unanswered.put(member.id(), String.valueOf(e.getMessage()));
            }
        }
        if (nodes.isEmpty()) {
            throw new RestClient.RequestFailedException(
                    RingMembers.describe(unanswered) + ". With --node, only the node at --url is asked", false);
        }
    }

    /** Sends a request to every node. A node that does not answer is asked nothing more. */
    private void sendToEach(Consumer<Node> request) {
        for (Node node : List.copyOf(nodes)) {
            try {
                request.accept(node);
            } catch (RestClient.RequestFailedException e) {
                if (nodes.size() == 1) {
                    throw e;
                }
                nodes.remove(node);
                unanswered.put(node.id, String.valueOf(e.getMessage()));
            }
        }
    }

    private void refresh() {
        sendToEach(node -> node.report = node.restClient.get(PATH, Repairs.class));
    }

    private void watchUntilDone() throws InterruptedException {
        ProgressLine line = new ProgressLine();
        long total = 1;
        for (long left = left(); left > 0; left = left()) {
            total = Math.max(total, left);
            line.show(
                    Units.bar(1 - (double) left / total, BAR_WIDTH) + " " + left + " comparisons left, " + repaired());
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            refresh();
        }
        line.end(Units.bar(1, BAR_WIDTH) + " done, " + repaired());
    }

    private long left() {
        return nodes.stream().mapToLong(Node::left).sum();
    }

    private int printResult() {
        StringBuilder text = new StringBuilder();
        nodes.forEach(node -> text.append(text(node.report)));
        Record result = nodeAlone
                ? nodes.getFirst().report
                : new ClusterRepairs(
                        nodes.stream().map(node -> node.report).toList(), List.copyOf(unanswered.keySet()));
        output.print(result, text.toString());
        if (!unanswered.isEmpty()) {
            System.err.println("gramme: " + RingMembers.describe(unanswered)
                    + (now ? ". Their partitions are compared when they are back" : ""));
            return ExitStatus.FAILED;
        }
        boolean failed = watch && nodes.stream().anyMatch(node -> !node.failedBefore.containsAll(failed(node.report)));
        return failed ? ExitStatus.PROBLEM_FOUND : ExitStatus.OK;
    }

    private String repaired() {
        long here = nodes.stream()
                .mapToLong(node -> node.report.sums().keysRepairedHere())
                .sum();
        long there = nodes.stream()
                .mapToLong(node -> node.report.sums().keysRepairedThere())
                .sum();
        return repaired(here, there);
    }

    private static String repaired(long here, long there) {
        return Units.count(here, "key") + " repaired locally and " + there + " on peers since the start";
    }

    /**
     * Returns the partitions and peers whose latest exchange failed. Earlier failures do not count, because an exchange
     * with a busy peer is repeated.
     */
    private static Set<Repairs.Exchange> failed(Repairs report) {
        return report.last().stream()
                .filter(last -> !Set.of("equal", "repaired").contains(last.result()))
                .collect(Collectors.toSet());
    }

    /** Formats a node's report, with one line for each peer that sums up the latest exchanges of all partitions. */
    static String text(Repairs report) {
        SortedMap<String, SortedMap<String, Long>> results = new TreeMap<>();
        SortedMap<String, String> oldest = new TreeMap<>();
        for (Repairs.Exchange last : report.last()) {
            results.computeIfAbsent(last.peer(), p -> new TreeMap<>()).merge(last.result(), 1L, Long::sum);
            oldest.merge(last.peer(), last.ended(), (a, b) -> a.compareTo(b) <= 0 ? a : b);
        }
        TextTable table = new TextTable().row("WITH", "LAST RESULTS, BY PARTITION", "OLDEST RESULT");
        results.forEach((peer, counts) -> table.row(
                peer,
                counts.entrySet().stream()
                        .map(count -> count.getValue() + " " + count.getKey())
                        .collect(Collectors.joining(", ")),
                oldest.getOrDefault(peer, "")));
        RepairSums sums = report.sums();
        String head = sums.node() + ": " + Units.count(sums.keysCompared(), "key") + " compared, "
                + repaired(sums.keysRepairedHere(), sums.keysRepairedThere()) + ", " + Units.bytes(sums.bytes()) + "\n";
        String left = sums.left() > 0 ? sums.left() + " requested comparisons are left\n" : "";
        return head + left + (results.isEmpty() ? "no comparisons yet\n" : table);
    }
}
