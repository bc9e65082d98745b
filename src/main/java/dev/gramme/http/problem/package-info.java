/**
 * The errors that clients see, with the fields of RFC 9457. Each {@link Problem} has a {@link ProblemKind}, which fixes
 * its status and its type URI, and suggests what to do. The URIs are released, and never change.
 *
 * <p>For example, a request names the bucket {@code a b}. The code that parses the path throws a
 * {@link ProblemException} of the kind {@code BAD_BUCKET}. The client gets a 400 of the type
 * {@code urn:gramme:problem:bad-bucket}, with a hint that lists the allowed characters.
 */
@NullMarked
package dev.gramme.http.problem;

import org.jspecify.annotations.NullMarked;
