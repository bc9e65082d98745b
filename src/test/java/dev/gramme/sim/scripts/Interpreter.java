package dev.gramme.sim.scripts;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.protocol.controlplane.admin.ClusterCommand;
import dev.gramme.protocol.controlplane.admin.RingPlan;
import dev.gramme.protocol.core.Effect;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.transaction.Transaction;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.disk.DiskContents;
import dev.gramme.sim.history.Bucket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** Carries out the commands of one script, and acts as its client. The package's essay lists the commands. */
final class Interpreter {
    /** The longest deadline, so that a request outlasts the pause of its node. */
    private static final RequestOptions OPTIONS =
            RequestOptions.DEFAULT.withTimeoutMillis(RequestOptions.MAX_TIMEOUT_MILLIS);

    private static final long REMEMBERED_MILLIS = 600_000;

    private final UnaryOperator<Effect> mutant;
    /** The dot of each value that was written, for conditions. */
    private final Map<String, Dot> dots = new HashMap<>();

    private SteppedCluster cluster;
    private Key key;
    private boolean isStrong;
    private CausalContext context = CausalContext.EMPTY;
    private int writes;

    Interpreter(UnaryOperator<Effect> mutant) {
        this.mutant = mutant;
    }

    /** Returns the output of the command. */
    List<String> execute(String command) {
        String[] words = command.split(" ");
        if (command.matches("(strong )?key \\w+")) {
            start(words[words.length - 1], words.length == 3);
        } else if (cluster == null) {
            throw new IllegalArgumentException("a script begins with: [strong] key NAME");
        } else if (command.matches("run until \\w+")) {
            cluster.runUntilNextMessageIs(words[2]);
        } else if (command.matches("run until all are \\w+")) {
            cluster.runUntilAllAre(words[4]);
        } else if (command.matches("transact \\w+ via \\w, crash when \\w+") && isStrong) {
            String via = words[3].substring(0, 1);
            transact(words[1], via);
            cluster.runUntilAgreed(words[6]);
            cluster.node(via).crash();
        } else {
            act(command, words);
            cluster.settle();
        }
        return cluster.takeOutput();
    }

    private void start(String name, boolean strong) {
        key = Key.of(strong ? Bucket.STRONG : Bucket.SIBLINGS, name);
        isStrong = strong;
        cluster = new SteppedCluster(key, strong ? ConflictPolicy.STRONG : ConflictPolicy.SIBLINGS, mutant);
    }

    private void act(String command, String[] words) {
        Notation names = cluster.notation();
        switch (command) {
            case String c when c.matches("put \\w+ via \\w") -> put(words[1], words[3], Preconditions.NONE);
            case String c
            when c.matches("put \\w+ via \\w if \\w+") && isStrong -> put(words[1], words[3], ifIs(words[5]));
            case String c when c.matches("delete via \\w") -> write(Content.delete(), words[2], Preconditions.NONE);
            case String c when c.matches("get via \\w") -> get(words[2]);
            case "summarize" -> cluster.summarize();
            case String c when c.matches("leave \\w") -> leave(words[1]);
            case "show" -> cluster.preferenceList().forEach(this::show);
            case String c when c.matches("crash \\w") -> cluster.node(words[1]).crash();
            case String c
            when c.matches("restart \\w") -> cluster.node(words[1]).start();
            case String c when c.matches("pause \\w") -> cluster.node(words[1]).pause();
            case String c when c.matches("resume \\w") -> cluster.node(words[1]).resume();
            case String c when c.matches("hold \\w") -> cluster.hold(names.node(words[1]));
            case String c when c.matches("deliver \\w") -> cluster.release(names.node(words[1]));
            case String c
            when c.matches("replay \\w -> \\w") -> cluster.replayFirst(names.node(words[1]), names.node(words[3]));
            case String c when c.matches("run \\d+s") -> cluster.runFor(Integer.parseInt(words[1].replace("s", "")));
            default -> throw new IllegalArgumentException("no such command; package-info.java lists them");
        }
    }

    private void leave(String node) {
        cluster.administer(
                node,
                new ClusterCommand.Stage(
                        StagedChange.Kind.LEAVE, cluster.node(node).id(), 0, null));
        RingPlan plan = cluster.administer(node, new ClusterCommand.Plan()).plan();
        cluster.administer(node, new ClusterCommand.Commit(plan.id()));
    }

    private void transact(String value, String via) {
        Bytes name = Bytes.utf8("w" + ++writes);
        PutCommand put =
                command(Content.value(Bytes.utf8(value), "text/plain").withIdempotencyKey(name), Preconditions.NONE);
        Transaction transaction = new Transaction(
                name,
                name,
                List.of(new Transaction.Operation(put, true)),
                RequestOptions.DEFAULT_TIMEOUT_MILLIS,
                REMEMBERED_MILLIS);
        SimNode node = cluster.node(via);
        cluster.process(via)
                .transactions()
                .run(
                        transaction,
                        Catalogue.of(node.buckets()),
                        outcome -> cluster.print(node.id(), "tells the client: " + outcome));
    }

    private Preconditions ifIs(String value) {
        Dot dot = Objects.requireNonNull(dots.get(value), value + " was never written");
        return new Preconditions(false, new Preconditions.Tags(false, List.of(dot)), null);
    }

    private void put(String value, String via, Preconditions preconditions) {
        write(Content.value(Bytes.utf8(value), "text/plain"), via, preconditions);
    }

    private void write(Content content, String via, Preconditions preconditions) {
        NodeProcess process = cluster.process(via);
        process.put(command(content.withIdempotencyKey(Bytes.utf8("w" + ++writes)), preconditions), outcome -> {
            if (outcome instanceof PutOutcome.Written written) {
                context = written.context();
                dots.put(content.value().text(), written.dot());
            }
            cluster.print(
                    process.node(), "tells the client: " + cluster.notation().outcome(outcome));
        });
    }

    private PutCommand command(Content content, Preconditions preconditions) {
        return isStrong
                ? new PutCommand(key, CausalContext.EMPTY, 0, content, OPTIONS).withMode(preconditions)
                : new PutCommand(key, context, 0, content, OPTIONS);
    }

    private void get(String via) {
        NodeProcess process = cluster.process(via);
        process.get(new GetCommand(key, OPTIONS), outcome -> {
            if (outcome instanceof GetOutcome.Read read) {
                context = read.versions().context();
            }
            cluster.print(
                    process.node(), "tells the client: " + cluster.notation().outcome(outcome));
        });
    }

    private void show(SimNode node) {
        DiskContents disk = node.disk().durable();
        List<String> held = new ArrayList<>();
        if (!disk.state(key).isEmpty()) {
            held.add(cluster.notation().state(disk.state(key)));
        }
        disk.hintsOf(key).forEach((owner, hint) -> held.add(cluster.notation().hint(owner, hint.state())));
        cluster.print(node.id(), "has " + (held.isEmpty() ? "nothing" : String.join(", and ", held)));
    }
}
