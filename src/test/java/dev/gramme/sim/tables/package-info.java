/** Simulates the expiry of items and the emptying of deleted tables. */
package dev.gramme.sim.tables;
