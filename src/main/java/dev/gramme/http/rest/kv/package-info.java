/**
 * The REST resources under {@code /v1/kv}: reads, writes, conditions and deletes. {@link KvResource} dispatches each
 * request, and {@link KvShortcut} is the direct route to it for the GET or PUT of one value.
 */
@NullMarked
package dev.gramme.http.rest.kv;

import org.jspecify.annotations.NullMarked;
