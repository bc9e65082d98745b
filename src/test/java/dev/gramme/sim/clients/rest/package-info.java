/**
 * A client that writes as users of the REST API do, without a causal context and perhaps with a condition
 * ({@link RestOperation}).
 *
 * <p>For example, the {@link RestClient} deletes a key, and later repeats the acknowledged request as if the answer had
 * been lost. Another client has written the key meanwhile, and the repeat must not delete that value.
 */
@NullMarked
package dev.gramme.sim.clients.rest;

import org.jspecify.annotations.NullMarked;
