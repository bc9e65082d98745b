package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Losses;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.model.text.Units;
import dev.gramme.tools.rest.MemberAddress;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RingMembers;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gramme accept-loss}. Only its owners know that a partition is lost, so the command asks every member. */
@Command(
        name = "accept-loss",
        description = {
            "Show the partitions of which all owners have lost data, or accept that loss.",
            "In such a partition, missing keys, listings and strong keys get 503. First bring back what you can with"
                    + " 'gramme restore'. Then use --yes: keys that are still missing will count as never written."
        },
        exitCodeList = {
            "0:no partition is lost, or with --yes: the loss is accepted",
            "1:without --yes: partitions are lost",
            "4:one or more members did not answer"
        })
public final class AcceptLossCommand extends ClientCommand {
    private static final String PATH = "/v1/cluster/losses";

    @Option(names = "--yes", description = "Accept the loss. This can't be undone.")
    private boolean isConfirmed;

    @Option(names = "--node", description = "Ask only the node at --url, not every member of the ring.")
    private boolean nodeAlone;

    private final SortedSet<Integer> lost = new TreeSet<>();
    private final SortedMap<String, String> unanswered = new TreeMap<>();

    @Override
    public Integer call() {
        if (nodeAlone) {
            ask(restClient);
        } else {
            RingMembers members = RingMembers.find(restClient);
            unanswered.putAll(members.absent());
            members.found().forEach(this::ask);
        }
        output.print(new Losses(List.copyOf(lost)), text());
        if (!unanswered.isEmpty()) {
            System.err.println(
                    "gramme: " + RingMembers.describe(unanswered) + ". Otherwise repeat the command when they are up");
            return ExitStatus.FAILED;
        }
        return lost.isEmpty() || isConfirmed ? ExitStatus.OK : ExitStatus.PROBLEM_FOUND;
    }

    private void ask(MemberAddress member) {
        try {
            ask(restClient.to(member.url()));
        } catch (RestClient.RequestFailedException e) {
            unanswered.put(member.id(), String.valueOf(e.getMessage()));
        }
    }

    private void ask(RestClient node) {
        Losses answer = isConfirmed ? node.delete(PATH, Losses.class) : node.get(PATH, Losses.class);
        lost.addAll(answer.partitions());
    }

    private String text() {
        if (lost.isEmpty()) {
            return "No lost partitions were found.\n";
        }
        String which = Units.count(lost.size(), "partition") + ": " + lost + "\n";
        return isConfirmed
                ? "Accepted the loss in " + which
                : "All owners have lost data in " + which + "Restore what you can, and then repeat this with --yes.\n";
    }
}
