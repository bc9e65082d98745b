package dev.gramme.model.request;

import dev.gramme.model.ring.Key;
import java.util.List;

/**
 * Changes of one document that have waited for each other. They take effect together, in one version.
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
