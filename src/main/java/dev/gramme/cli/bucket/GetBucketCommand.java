package dev.gramme.cli.bucket;

import dev.gramme.api.Bucket;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.TableFlag;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code gramme bucket get}: prints the answer to {@code GET /v1/buckets/BUCKET}. */
@Command(
        name = "get",
        description = "Show the properties of a bucket. A bucket that was never configured has the defaults.",
        exitCodeList = {"0:shown", "4:no node answered"})
public final class GetBucketCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BUCKET", description = TableFlag.NAME_HELP)
    private String bucket = "";

    @Mixin
    private TableFlag tableFlag = new TableFlag();

    @Override
    public Integer call() {
        Bucket properties =
                restClient.bucket(tableFlag.forReading(bucket, restClient).bucket());
        output.print(properties, BucketGroup.text(properties));
        return ExitStatus.OK;
    }
}
