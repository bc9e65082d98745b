/** Creates the clients from the configuration, and connects them to health checks and metrics. Not an API. */
@NullMarked
package dev.gramme.quarkus.runtime;

import org.jspecify.annotations.NullMarked;
