package dev.gramme.it.torture.history;

import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Fills the simulator's ledger with the versions of one key that answers have named. */
final class KnownVersions {
    private record Sighting(NodeId node, long atNanos, Version version) {}

    private final Key key;
    private final VersionLedger ledger;
    private final List<String> unexplained = new ArrayList<>();

    KnownVersions(Key key, VersionLedger ledger) {
        this.key = key;
        this.ledger = ledger;
    }

    /** @param writes the operation behind each write of the history, by its number */
    void record(List<Operation> writes, List<Operation> operations) {
        List<Sighting> sightings = new ArrayList<>();
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put put) {
                addAcknowledged(put, contentOf(writes.indexOf(put), put), sightings);
            } else if (operation instanceof Operation.Get get) {
                get.values().forEach(value -> addShown(value, get, writes, sightings));
            }
        }
        sightings.sort(Comparator.comparingLong(Sighting::atNanos));
        sightings.forEach(each -> ledger.recordStored(each.node, key, stateOf(List.of(each.version)), each.atNanos, 0));
    }

    /** Adds the versions that reads have not shown, but betrayed. Call it before any stand-in is recorded. */
    void recordHidden(List<Operation> writes, List<Operation> operations, Circumstances circumstances) {
        HiddenVersions hiddenVersions = new HiddenVersions(writes, ledger, circumstances);
        for (Operation operation : operations) {
            if (operation instanceof Operation.Get get && get.hidden() instanceof Operation.Hidden hidden) {
                hiddenVersions.identify(hidden).ifPresent(found -> {
                    Content content = contentOf(writes.indexOf(found.write()), found.write());
                    Version version = new Version(found.dot(), hidden.time(), content);
                    ledger.recordStored(get.asked(), key, stateOf(List.of(version)), get.endedNanos(), 0);
                });
            }
        }
    }

    private static void addAcknowledged(Operation.Put put, Content content, List<Sighting> sightings) {
        for (Write.Attempt attempt : put.attempts()) {
            if (attempt.outcome() instanceof PutOutcome.Written written
                    && !written.dot().equals(Operation.UNKNOWN_DOT)) {
                Version version = new Version(written.dot(), written.time(), content);
                sightings.add(new Sighting(attempt.asked(), attempt.answeredNanos(), version));
            }
        }
    }

    private void addShown(Operation.Value value, Operation.Get get, List<Operation> writes, List<Sighting> sightings) {
        for (int number = 0; number < writes.size(); number++) {
            if (writes.get(number) instanceof Operation.Put put
                    && !put.isDelete()
                    && put.name().equals(value.text())
                    && put.beganNanos() < get.endedNanos()) {
                Version version = new Version(value.dot(), value.time(), contentOf(number, put));
                sightings.add(new Sighting(get.asked(), get.endedNanos(), version));
                return;
            }
        }
        unexplained.add(key + " has a value that nobody wrote: " + value.text());
    }

    /** Records and returns a version that stands for all those of a write that no answer has named. */
    Version recordUnseen(Write write, long time, NodeId node, long atNanos) {
        Content content = contentOf(write.number(), write.delete(), write.ttlSeconds());
        Version version = new Version(new Dot(VersionLedger.STAND_IN_ACTOR, write.number() + 1L), time, content);
        ledger.recordStored(node, key, stateOf(List.of(version)), atNanos, 0);
        return version;
    }

    private static Content contentOf(int number, Operation.Put put) {
        return contentOf(number, put.isDelete(), put.ttlSeconds());
    }

    /** The checkers only ask whether a value expires; they take the time from its write. */
    private static Content contentOf(int number, boolean isDelete, int ttlSeconds) {
        Content content = isDelete ? Content.delete() : Content.value(Bytes.EMPTY, "");
        return content.withIdempotencyKey(Bytes.utf8("w" + number)).withExpiry(ttlSeconds > 0 ? Long.MAX_VALUE : 0);
    }

    /** Returns the state with these siblings, but for those that no write explains. */
    VersionSet stateOfDots(List<Dot> dots) {
        List<Version> versions = new ArrayList<>();
        for (Dot dot : dots) {
            VersionLedger.@Nullable KnownVersion known = ledger.find(dot);
            if (known == null) {
                unexplained.add(key + " has the version " + dot + ", which belongs to no known write");
            } else {
                versions.add(known.version());
            }
        }
        return stateOf(versions);
    }

    static VersionSet stateOf(List<Version> siblings) {
        List<Version> sorted =
                siblings.stream().sorted(Comparator.comparing(Version::dot)).toList();
        return new VersionSet(
                CausalContext.EMPTY.withDots(sorted.stream().map(Version::dot).toList()), sorted);
    }

    /** Returns a description of each value and version that no write explains. */
    List<String> unexplained() {
        return unexplained;
    }
}
