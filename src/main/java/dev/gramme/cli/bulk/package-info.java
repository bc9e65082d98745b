/**
 * The commands {@code import} and {@code export}, which move many values through the REST API.
 *
 * <p>An import is a pipeline. {@link dev.gramme.tools.input} parses the input, {@link ValidEntries} numbers the
 * entries, and {@link Import} gives each an {@link EntryWrite}, which decides on its gets and puts. {@link EntryQueue}
 * groups these into batches, {@link OperationBatches} sends them, and {@link ImportProgress} saves how far the import
 * has got.
 *
 * <p>An export reads a bucket from the cluster ({@link Export}) or from a backup ({@link BackupExport}).
 * {@link ExportLines} formats the values, and {@link ExportFile} stores them.
 */
@NullMarked
package dev.gramme.cli.bulk;

import org.jspecify.annotations.NullMarked;
