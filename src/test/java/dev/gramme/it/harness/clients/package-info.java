/** The client that retries the requests of a test's load, and the runner that starts its steps. */
package dev.gramme.it.harness.clients;
