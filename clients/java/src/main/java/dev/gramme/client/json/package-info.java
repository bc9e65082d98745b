/**
 * Edits stored JSON, so that an update keeps what the application's class does not know. Start at {@link Rewrite}. It
 * is internal, and may change in any release.
 */
@NullMarked
package dev.gramme.client.json;

import org.jspecify.annotations.NullMarked;
