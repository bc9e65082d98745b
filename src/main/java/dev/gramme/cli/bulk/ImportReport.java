package dev.gramme.cli.bulk;

import dev.gramme.api.ImportResult;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.Output;
import dev.gramme.model.text.Units;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.input.Omissions;

/** Tells what a finished {@link Import} has written and left out. */
record ImportReport(String bucket, boolean keepSiblings, Output output) {
    /** Returns the exit status. */
    int print(ImportProgress progress, long skipped, Omissions omissions, Input input) {
        ImportResult result = progress.result(bucket, skipped);
        report(omissions.blankRows(), "blank row was", "blank rows were", "skipped");
        report(
                omissions.trimmedCells(),
                "cell was",
                "cells were",
                "trimmed, first on line " + omissions.firstTrimmedLine()
                        + ". To keep the spaces around unquoted cells, import again with --keep-spaces");
        if (!omissions.unknownFields().isEmpty()) {
            System.err.println("unknown fields were left out: " + String.join(", ", omissions.unknownFields()));
        }
        report(skipped, "record was", "records were", "skipped");
        report(result.expired(), "record has", "records have", "expired already");
        report(
                progress.skippedBefore(),
                "record was",
                "records were",
                "left out before the interruption: expired, too large, or with other values at the key");
        report(
                result.kept(),
                "key has",
                "keys have",
                "other values now, which were kept. To replace them, import again with --overwrite");
        System.err.print(progress.repeated().describe(!keepSiblings));
        if (progress.acknowledged() + result.kept() + result.expired() == 0) {
            boolean empty = omissions.blankRows() + skipped + progress.done() == 0;
            System.err.println(input.name() + (empty ? " is empty" : " contains no records") + ": nothing was written");
            output.print(result);
            return empty ? ExitStatus.OK : ExitStatus.FAILED;
        }
        report(result.upToDate(), "record was", "records were", "already up to date");
        output.print(result, Units.count(result.records(), "record is", "records are") + " in bucket " + bucket + "\n");
        return ExitStatus.OK;
    }

    private static void report(long count, String one, String several, String rest) {
        if (count > 0) {
            System.err.println(Units.count(count, one, several) + " " + rest);
        }
    }
}
