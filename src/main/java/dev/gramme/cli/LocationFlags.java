package dev.gramme.cli;

import dev.gramme.tools.location.Address;
import dev.gramme.tools.location.Directory;
import dev.gramme.tools.location.Location;
import dev.gramme.tools.location.Locations;
import dev.gramme.tools.location.S3Prefix;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags of all commands that take an {@link Address}. */
public final class LocationFlags implements Locations {
    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "Address of an S3-compatible store (default: AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL, the"
                    + " profile's endpoint_url, or Amazon S3).")
    private @Nullable String endpoint;

    @Override
    public Location open(Address folder) throws IOException {
        return folder.isInS3()
                ? new S3Prefix(folder, endpoint, System.getenv())
                : new Directory(Path.of(folder.text()));
    }
}
