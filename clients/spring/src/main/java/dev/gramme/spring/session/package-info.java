/**
 * Keeps the sessions of Spring Session in a strong bucket, each as one JSON document.
 *
 * <p><b>Concurrent requests keep each other's attributes</b>, because a request patches only those that it has set or
 * removed. <b>A late request can't undo a logout</b>, because each patch requires that the session still exists.
 *
 * <p>An id is enough to take its session over, so ids stay out of URLs and exceptions. They are not hashed,
 * because instances with an older version of this library must find the same documents.
 */
@NullMarked
package dev.gramme.spring.session;

import org.jspecify.annotations.NullMarked;
