package dev.gramme.cli.bucket;

import dev.gramme.api.Bucket;
import dev.gramme.api.Json;
import dev.gramme.model.text.Printable;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** {@code gramme bucket}: the parent of its subcommands, with the output format that they share. */
@Command(
        name = "bucket",
        mixinStandardHelpOptions = true,
        description = "Show or change the properties of a bucket, or drop it.",
        subcommands = {GetBucketCommand.class, SetBucketCommand.class, DropBucketCommand.class, HelpCommand.class})
public final class BucketGroup {

    /** Returns one line for each property, as {@code name=value}. */
    static String text(Bucket bucket) {
        StringBuilder lines = new StringBuilder();
        Json.tree(bucket)
                .properties()
                .forEach(property -> lines.append(property.getKey())
                        .append('=')
                        .append(Printable.of(
                                property.getValue().isValueNode()
                                        ? property.getValue().asText()
                                        : property.getValue().toString()))
                        .append('\n'));
        return lines.toString();
    }
}
