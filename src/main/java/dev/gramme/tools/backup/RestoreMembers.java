package dev.gramme.tools.backup;

import dev.gramme.model.text.Units;
import dev.gramme.tools.ProgressLine;
import dev.gramme.tools.backup.source.MemberPoll;
import dev.gramme.tools.rest.MemberAddress;
import dev.gramme.tools.rest.RestClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The members that take part in a restore. It goes on without dead ones, as long as most owners of each partition run.
 * The set changes only in {@link #awaitHints}, during which no other thread may use it.
 */
final class RestoreMembers {
    private static final long POLL_MILLIS = 200;

    private final RestClient nodes;
    private final Map<MemberAddress, RestClient> clients = new LinkedHashMap<>();
    private final MemberPoll atStart;
    private MemberPoll latest;
    private Receivers receivers;

    RestoreMembers(RestClient nodes, List<MemberAddress> up) {
        this.nodes = nodes;
        up.forEach(member -> clients.put(member, nodes.to(member.url())));
        this.atStart = MemberPoll.ask(clients);
        if (atStart.answers().isEmpty()) {
            throw failure("no member of the ring answers. Check the members with 'gramme cluster status'");
        }
        this.latest = atStart;
        this.receivers = new Receivers(nodes, atStart.answers());
    }

    /** A separate client for each, for questions that all of them must answer. */
    List<RestClient> each() {
        return List.copyOf(clients.values());
    }

    MemberPoll atStart() {
        return atStart;
    }

    Receivers receivers() {
        return receivers;
    }

    void requireMajorities() {
        if (!latest.haveMajorities()) {
            throw failure("a restore needs most owners of each partition, but these members are down: "
                    + String.join(", ", latest.dead()) + ". Start or replace them, and run the same command again");
        }
    }

    /**
     * Waits until the restored states have reached all their running owners. Each member must be seen without hints
     * once, but not all at the same time: while the hints for a dead member expire, clients' writes keep adding some.
     *
     * @param giveUp how long to wait while the number of hints does not fall. A member has half of it to restart
     * @return false if all states must be sent again, because a member that may have their only copy has died
     * @throws RestClient.RequestFailedException if it gives up
     */
    boolean awaitHints(Duration giveUp, ProgressLine line) throws InterruptedException {
        Map<String, Long> fewestByMember = new HashMap<>();
        long fewest = Long.MAX_VALUE;
        long sinceNanos = System.nanoTime();
        while (true) {
            latest = MemberPoll.ask(clients);
            List<String> silent = clients.keySet().stream()
                    .filter(member -> !latest.answers().containsKey(member.url()))
                    .map(MemberAddress::id)
                    .toList();
            latest.deliverableHints().forEach((url, count) -> fewestByMember.merge(url, count, Math::min));
            long hints =
                    fewestByMember.values().stream().mapToLong(Long::longValue).sum();
            if (silent.isEmpty() && hints == 0 && latest.haveMajorities()) {
                return true;
            }
            if (silent.isEmpty() && hints < fewest) {
                fewest = hints;
                sinceNanos = System.nanoTime();
            }
            long waitedNanos = System.nanoTime() - sinceNanos;
            boolean haveDied = !silent.isEmpty() && latest.dead().containsAll(silent);
            if (haveDied && latest.haveMajorities() && waitedNanos >= giveUp.toNanos() / 2) {
                line.end(String.join(", ", silent) + " went down during the restore; sending all records again");
                clients.keySet().removeIf(member -> silent.contains(member.id()));
                receivers = new Receivers(nodes, latest.answers());
                return false;
            }
            if (waitedNanos > giveUp.toNanos()) {
                requireMajorities();
                throw failure(
                        describeWait(silent, hints)
                                + ".\nCheck the members with 'gramme doctor', and run the same command again. It sends all records again");
            }
            line.show("all records are stored; "
                    + (silent.isEmpty()
                            ? Units.count(hints, "hint") + " left to deliver"
                            : "waiting for a member to answer"));
            Thread.sleep(POLL_MILLIS);
        }
    }

    private static String describeWait(List<String> silent, long hints) {
        return silent.isEmpty()
                ? "all records are stored, but " + hints + " hints are still waiting for nodes that can't take them now"
                : "a member does not answer (" + String.join(", ", silent)
                        + "). It may hold restored records that other nodes have not received yet";
    }

    void warnOfDead() {
        for (String member : latest.dead()) {
            System.err.println(
                    "gramme: warning: " + member
                            + " is down, so its share of the records is one copy short until it returns, or is evicted or replaced");
        }
    }

    private static RestClient.RequestFailedException failure(String message) {
        return new RestClient.RequestFailedException(message, false);
    }
}
