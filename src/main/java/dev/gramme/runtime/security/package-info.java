/** Reads the node's secrets and certificates, and keeps them up to date while it runs. */
@NullMarked
package dev.gramme.runtime.security;

import org.jspecify.annotations.NullMarked;
