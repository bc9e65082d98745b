/**
 * Calls the REST API for the commands. {@link RestClient} asks the given nodes in turn, because any node can serve any
 * request (section 2.3 of the paper, symmetry). It reports whether a node whose response was lost may have carried out
 * the request, so that no command calls such a write failed.
 */
@NullMarked
package dev.gramme.tools.rest;

import org.jspecify.annotations.NullMarked;
