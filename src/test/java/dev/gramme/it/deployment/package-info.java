/**
 * Runs the images, the Compose file, the chart and the Debian package on a real Docker, Kubernetes and systemd, by the
 * commands of the manual. Variables name the platforms (see {@link Platforms}), and a test without its platform is
 * skipped.
 */
package dev.gramme.it.deployment;
