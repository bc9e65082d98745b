/** The Spring Boot starter: a client with the application's mapper, a health indicator and metrics. */
@NullMarked
package dev.gramme.spring;

import org.jspecify.annotations.NullMarked;
