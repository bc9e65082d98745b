/** REST resources for buckets and their properties. */
@NullMarked
package dev.gramme.http.rest.bucket;

import org.jspecify.annotations.NullMarked;
