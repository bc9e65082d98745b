/**
 * Measures Gramme, etcd, Cassandra and Valkey under one load and with equal durability. Start at
 * {@code StoreComparison}.
 *
 * <p>Each store gets a minimal blocking client for its own protocol. The clients share the cores with the nodes, so
 * they should cost little, and about the same for each store. They also spare the build three drivers.
 */
package dev.gramme.it.measurements.compare;
