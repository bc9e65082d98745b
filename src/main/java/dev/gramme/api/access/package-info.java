/** The JSON of access keys, certificates and the audit log. */
@NullMarked
package dev.gramme.api.access;

import org.jspecify.annotations.NullMarked;
