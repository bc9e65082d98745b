package dev.gramme.model.request;

import dev.gramme.model.ring.Key;
import java.util.List;

/**
 * Several clients' changes of one document, which have queued up at its coordinator and are written as a single
 * version. Each write replicates the whole document, so this batching keeps a busy one fast.
 *
 * @param commands of one key, in the order in which they came, with the same options
 */
public record SharedChange(List<PutCommand> commands) implements ClientWrite {
    @Override
    public Key key() {
        return commands.getFirst().key();
    }

    @Override
    public RequestOptions options() {
        return commands.getFirst().options();
    }
}
