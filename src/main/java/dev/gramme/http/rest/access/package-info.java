/** REST resources for access keys and the audit log. */
@NullMarked
package dev.gramme.http.rest.access;

import org.jspecify.annotations.NullMarked;
