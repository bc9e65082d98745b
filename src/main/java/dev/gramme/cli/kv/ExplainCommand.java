package dev.gramme.cli.kv;

import dev.gramme.api.Explanation;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.KeyArguments;
import dev.gramme.cli.TextTable;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.table.NamedBucket;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code gramme explain}: prints a key's preference list, and the versions that each replica holds. */
@Command(name = "explain", description = "Show which nodes are responsible for a key, and what each of them holds.")
public final class ExplainCommand extends ClientCommand {
    @Mixin
    private KeyArguments key = new KeyArguments();

    @Override
    public Integer call() {
        NamedBucket bucket = key.forReading(restClient, RestClient.DEFAULT_TIMEOUT);
        Explanation explanation = restClient.get(key.path("explain", bucket), Explanation.class);
        TextTable table = new TextTable().row("NODE", "ROLE", "STATE", "ANSWER", "VERSIONS");
        for (Explanation.Replica replica : explanation.replicas()) {
            table.row(
                    replica.node(),
                    replica.owner() ? "owner" : "fallback",
                    replica.liveness(),
                    replica.answer(),
                    versions(replica));
        }
        String lockedBy = explanation.merged().lockedBy();
        String lock = lockedBy == null ? "" : "locked by transaction " + lockedBy + "; writes wait for it\n";
        output.print(
                explanation,
                "partition " + explanation.partition() + ", token " + explanation.token() + "\n" + table + lock);
        return ExitStatus.OK;
    }

    private static String versions(Explanation.Replica replica) {
        List<Explanation.Version> siblings = replica.siblings();
        String held = siblings == null || siblings.isEmpty()
                ? "-"
                : siblings.stream().map(ExplainCommand::version).collect(Collectors.joining("; "));
        return Boolean.TRUE.equals(replica.hinted()) ? held + " (kept as a hint)" : held;
    }

    private static String version(Explanation.Version version) {
        String expiry = version.expires() == null
                ? ""
                : (Boolean.TRUE.equals(version.expired()) ? ", expired " : ", expires ") + version.expires();
        return version.dot() + (version.deleted() ? " deleted" : " " + version.bytes() + " bytes") + expiry;
    }
}
