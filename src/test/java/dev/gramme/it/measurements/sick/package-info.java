/**
 * Measures Dynamo's service level (DeCandia et al. 2007, 2.2) while a node is sick. Start at
 * {@code SickNodeMeasurement}.
 */
package dev.gramme.it.measurements.sick;
