/**
 * Counts the operations that fail for clients, by their cause, bucket and sender. Each error response already explains
 * itself, so the doctor quotes these explanations and needs no rule for each kind of incident.
 */
@NullMarked
package dev.gramme.runtime.failures;

import org.jspecify.annotations.NullMarked;
