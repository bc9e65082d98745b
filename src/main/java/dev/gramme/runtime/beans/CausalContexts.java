package dev.gramme.runtime.beans;

import dev.gramme.model.request.ClientContext;
import dev.gramme.model.ring.Key;

/**
 * Encodes the causal contexts that clients carry from a read to a write, and decodes them. They are signed, and valid
 * for one key only.
 */
public interface CausalContexts {
    String encode(Key key, ClientContext context);

    /**
     * @throws dev.gramme.model.encoding.MalformedException if this cluster did not make the context for this key, or if
     *     it is damaged; the message names the reason
     */
    ClientContext decode(Key key, String encoded);
}
