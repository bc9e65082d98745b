package dev.gramme.cli.kv;

import dev.gramme.cli.ExitStatus;
import dev.gramme.cli.LocationFlags;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.input.OperationsFile;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.table.NamedBucket;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code gramme transact}: posts the operations in a file to {@code /v1/transactions}, and prints their results. */
@Command(
        name = "transact",
        description = {
            "Run the operations in a file as one atomic transaction.",
            "The file has up to 100 operations on keys of strong buckets, as a JSON array or one after another: get, put,"
                    + " patch, delete and check. Their results are printed in the same form."
        },
        exitCodeList = {
            "0:committed",
            "1:a condition failed: nothing was changed",
            "4:failed: nothing was changed",
            "5:indeterminate: the transaction may have committed"
        })
public final class TransactCommand extends WriteCommand {

    @Parameters(paramLabel = "FILE", description = "File with the operations, or - for standard input.")
    private Path file = Path.of("-");

    @Option(
            names = "--encoding",
            paramLabel = "NAME",
            description = "Encoding of the file (default: by the byte-order mark, or else UTF-8).")
    private @Nullable Charset encoding;

    @Override
    public Integer call() throws IOException {
        byte[] operations = OperationsFile.read(Input.of(new Address(file.toString()), new LocationFlags()), encoding);
        int status = send(
                "/v1/transactions",
                request -> request.header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(operations)),
                response -> {
                    System.out.println(new String(response.body(), StandardCharsets.UTF_8).strip());
                    System.err.println("committed");
                });
        if (status == ExitStatus.FAILED) {
            OperationsFile.buckets(operations).stream()
                    .filter(name -> NamedBucket.isOnlyTable(name, restClient))
                    .findFirst()
                    .ifPresent(
                            name -> System.err.println(
                                    "gramme: " + name
                                            + " is a DynamoDB table, not a bucket. Use TransactWriteItems or TransactGetItems instead"));
        }
        return status;
    }
}
