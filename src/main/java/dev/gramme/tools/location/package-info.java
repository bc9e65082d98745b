/**
 * The places where commands keep files: a local directory, or a prefix in S3 or a compatible store. A {@link Location}
 * offers only what both can do. In particular a file is written once, appears whole or not at all, and can't be
 * renamed.
 */
@NullMarked
package dev.gramme.tools.location;

import org.jspecify.annotations.NullMarked;
