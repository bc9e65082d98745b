package dev.gramme.sim.checks;

import dev.gramme.model.request.PutCommand;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.Content;
import dev.gramme.protocol.codec.CommandCodec;
import dev.gramme.sim.engine.Timeline;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks that nobody uses an idempotency key for two different writes to a key of the store. The store would take the
 * second write for a retry of the first, and drop it.
 */
public final class IdempotencyKeysNameOneWrite extends LiveChecker {
    private final SortedMap<Key, SortedMap<Bytes, Content>> contents = new TreeMap<>();
    private final SortedMap<Key, SortedMap<Bytes, CausalContext>> contexts = new TreeMap<>();

    public IdempotencyKeysNameOneWrite(Timeline timeline) {
        super(timeline);
    }

    /** A client sends a write, or sends it again. */
    public void sent(PutCommand command) {
        judged();
        Content content = CommandCodec.contentOf(command.action());
        Content before = contents.computeIfAbsent(command.key(), key -> new TreeMap<>())
                .putIfAbsent(content.idempotencyKey(), content);
        if (before != null && !before.hasSameValue(content)) {
            report(command, "two values");
        }
    }

    /** The cluster itself has decided on a write. It must then also mean the same versions each time. */
    public void decided(PutCommand command) {
        CausalContext before = contexts.computeIfAbsent(command.key(), key -> new TreeMap<>())
                .putIfAbsent(command.action().idempotencyKey(), command.seen());
        if (before != null && !before.equals(command.seen())) {
            report(command, "writes that replace different versions");
        }
    }

    private void report(PutCommand command, String what) {
        addFinding("the idempotency key " + command.action().idempotencyKey().text() + " of " + command.key()
                + " names " + what);
    }
}
