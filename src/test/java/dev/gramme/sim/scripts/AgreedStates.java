package dev.gramme.sim.scripts;

import dev.gramme.model.bucket.Catalogue;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.strong.StrongKeyMachine;
import dev.gramme.protocol.transaction.TransactionStatus;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Describes each change of a strong key once a majority of its three owners has stored it. */
final class AgreedStates {
    private static final int MAJORITY = 2;

    private record Proposal(Key key, Ballot ballot) {}

    private final Map<Proposal, Set<NodeId>> acceptors = new HashMap<>();
    private final Map<Key, String> shown = new HashMap<>();

    Optional<String> stored(NodeId node, Key key, VersionSet state) {
        Ballot ballot = Register.of(state).accepted();
        Set<NodeId> nodes = acceptors.computeIfAbsent(new Proposal(key, ballot), first -> new HashSet<>());
        if (ballot.equals(Ballot.NONE) || !nodes.add(node) || nodes.size() != MAJORITY) {
            return Optional.empty();
        }
        String line = key.bucket().equals(Catalogue.TRANSACTIONS)
                ? "the record is " + record(key, StrongKeyMachine.versionOf(state))
                : "the key has " + Notation.siblings(state)
                        + (Register.of(state).lock() == null ? "" : ", and is locked");
        return line.equals(shown.put(key, line)) ? Optional.empty() : Optional.of(line);
    }

    private static String record(Key key, Version version) {
        return version.content().tombstone()
                ? "deleted"
                : TransactionStatus.Stored.decode(key, version)
                        .status()
                        .state()
                        .name()
                        .toLowerCase(Locale.ROOT);
    }
}
