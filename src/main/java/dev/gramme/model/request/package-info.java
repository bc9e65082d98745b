/** The commands that clients give a node, and their outcomes. Every front end translates into these. */
@NullMarked
package dev.gramme.model.request;

import org.jspecify.annotations.NullMarked;
