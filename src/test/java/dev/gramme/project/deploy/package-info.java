/**
 * Checks that the files for deployments (images, manifests, the systemd unit) agree with each other and with the
 * program's flags.
 */
@NullMarked
package dev.gramme.project.deploy;

import org.jspecify.annotations.NullMarked;
