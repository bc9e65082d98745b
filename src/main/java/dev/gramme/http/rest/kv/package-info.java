/** REST resources for keys and values: reads, writes, siblings, conditions, batches and listings. */
@NullMarked
package dev.gramme.http.rest.kv;

import org.jspecify.annotations.NullMarked;
