/**
 * The settings of a node. {@link Settings} declares them all, and {@link
 * NodeConfig} holds their values.
 */
@NullMarked
package dev.gramme.runtime.settings;

import org.jspecify.annotations.NullMarked;
