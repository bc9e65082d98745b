package dev.gramme.cli.bucket;

import dev.gramme.api.Bucket;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.tools.rest.RestClient;
import dev.gramme.tools.rest.RestPaths;
import dev.gramme.tools.rest.RingMembers;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme bucket drop}: sends {@code DELETE /v1/buckets/BUCKET}, and waits until the name is free. */
@Command(
        name = "drop",
        description = "Remove a bucket with its values, records, indexes, change stream and properties, and free its"
                + " name for any kind of bucket. This can't be undone.",
        exitCodeList = {
            "0:dropped, although the name may not be free yet",
            "1:not confirmed",
            "4:refused, or no node answered",
            "5:the drop may or may not have begun"
        })
public final class DropBucketCommand extends ClientCommand {
    @Parameters(index = "0", paramLabel = "BUCKET", description = "Name of the bucket.")
    private String bucket = "";

    @Option(
            names = {"-y", "--yes"},
            description = "Do not ask for confirmation.")
    private boolean isConfirmed;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for the name to become free, if all members are up (default: 120).")
    private int waitSeconds = 120;

    @Override
    public Integer call() throws IOException, InterruptedException {
        require(waitSeconds >= 0, "--wait must be 0 or more seconds.");
        if (!isConfirmed
                && !output.confirms("Drop bucket " + bucket
                        + " with all its values, records, indexes and changes? This can't be undone.")) {
            output.remarks().println("nothing was dropped. To drop the bucket without a question, add --yes");
            return ExitStatus.NOT_COMPLETED;
        }
        String path = RestPaths.bucketPath(bucket);
        Bucket begun = restClient.delete(path, Bucket.class);
        Bucket properties = isAnyMemberDown() ? begun : awaitFreeName(path, begun);
        output.print(
                properties,
                properties.dropping() == null
                        ? "dropped bucket " + bucket + ", whose name is free again\n"
                        : "dropped bucket " + bucket + ". Its name is free once every member has removed its copies,"
                                + " which needs all of them up and no ring change in progress. Until then, 'gramme"
                                + " bucket get " + bucket + "' shows dropping=true\n");
        return ExitStatus.OK;
    }

    private boolean isAnyMemberDown() {
        try {
            return RingMembers.listedBy(restClient).stream()
                    .anyMatch(member -> member.inRing() && "down".equals(member.liveness()));
        } catch (RestClient.RequestFailedException unknown) {
            // An access key for this bucket alone may not see the members.
            return false;
        }
    }

    /** Returns the last properties that it has seen. The drop goes on whatever happens here, so this never fails. */
    private Bucket awaitFreeName(String path, Bucket begun) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        Bucket properties = begun;
        try {
            while (properties.dropping() != null && System.nanoTime() - deadlineNanos < 0) {
                properties = restClient.poll(path, Bucket.class);
            }
        } catch (RestClient.RequestFailedException e) {
            System.err.println("gramme: warning: can't wait for the name: " + e.getMessage());
        }
        return properties;
    }
}
