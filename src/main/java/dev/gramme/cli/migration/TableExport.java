package dev.gramme.cli.migration;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.cli.LocationFlags;
import dev.gramme.model.table.Item;
import dev.gramme.model.table.ItemChange;
import dev.gramme.model.table.Refusal;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.table.Table;
import dev.gramme.model.table.WireItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import dev.gramme.protocol.table.ImportPosition;
import dev.gramme.tools.input.ConcatenatedGzipStream;
import dev.gramme.tools.location.Address;
import dev.gramme.tools.location.Location;
import java.io.BufferedReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads an export that DynamoDB has written to S3, or a copy of it, for a {@link Migration}. An export has two
 * manifests, and the gzipped data files that they list. A full export holds items; an incremental one holds the new
 * image of each changed item, or only its key if it was deleted.
 */
final class TableExport {
    static final String SUMMARY = "manifest-summary.json";
    private static final String FILES = "manifest-files.json";
    private static final int CHUNK_ENTRIES = 1_000;
    private static final int CHUNK_BYTES = 2 << 20;

    /** Receives consecutive entries. No key occurs twice in an export. */
    interface Chunks {
        void accept(List<ItemChange> changes) throws IOException, InterruptedException;
    }

    private final Location folder;
    /** The folder above the export's, in which DynamoDB keeps the data files of all incremental exports together. */
    private final Location parent;

    private final ImportPosition.Export description;
    private final List<JsonNode> files = new ArrayList<>();

    TableExport(Address address, LocationFlags locations) throws IOException {
        this.folder = locations.open(address);
        this.parent = locations.open(address.parent());
        this.description = describe(StoredItems.parse(manifest(SUMMARY)));
        manifest(FILES)
                .text()
                .lines()
                .filter(line -> !line.isBlank())
                .forEach(line -> files.add(StoredItems.parse(Bytes.utf8(line))));
        long listed = files.stream().mapToLong(TableExport::entriesOf).sum();
        if (listed != description.entries()) {
            throw damaged(
                    folder.describe(FILES), "it lists " + listed + " records instead of " + description.entries());
        }
    }

    private Bytes manifest(String name) throws IOException {
        if (folder.find(name) == null) {
            throw new IOException(folder.describe(name)
                    + " is missing. Name an existing file, or the folder AWSDynamoDB/EXPORT_ID of a completed export");
        }
        Bytes content = read(name);
        byte[] md5 = Hashes.digest("MD5").digest(content.array());
        for (String checksum : List.of(name.replace(".json", ".md5"), name.replace(".json", ".checksum"))) {
            if (folder.find(checksum) != null && !contains(read(checksum).text(), md5)) {
                throw damaged(folder.describe(name), "it does not match " + checksum);
            }
        }
        return content;
    }

    private Bytes read(String name) throws IOException {
        try (InputStream in = folder.open(name)) {
            return Bytes.of(in.readAllBytes());
        }
    }

    private static boolean contains(String text, byte[] md5) {
        return text.contains(Base64.getEncoder().encodeToString(md5))
                || text.toLowerCase(Locale.ROOT).contains(HexFormat.of().formatHex(md5));
    }

    private ImportPosition.Export describe(JsonNode summary) throws IOException {
        if (summary.path("outputFormat").asText().equals("ION")) {
            throw new IOException(
                    "the export is in Amazon Ion. Export the table again with --export-format DYNAMODB_JSON");
        }
        boolean isIncremental = summary.hasNonNull("exportFromTime");
        try {
            return new ImportPosition.Export(
                    summary.required("exportArn").asText(),
                    summary.path("tableId").asText(summary.path("tableArn").asText()),
                    isIncremental ? Instant.parse(summary.path("exportFromTime").asText()) : null,
                    Instant.parse(summary.path(isIncremental ? "exportToTime" : "exportTime")
                            .asText()),
                    summary.required("itemCount").asLong());
        } catch (IllegalArgumentException | DateTimeParseException e) {
            throw damaged(folder.describe(SUMMARY), "it lacks the export's ARN, time or count");
        }
    }

    ImportPosition.Export description() {
        return description;
    }

    private static long entriesOf(JsonNode file) {
        return file.path("itemCount").asLong();
    }

    /**
     * Reads the entries in a fixed order, and checks each against the table, and each file against the manifest.
     *
     * @param skipped the number of first entries to leave out
     */
    void read(Table table, long skipped, Chunks chunks) throws IOException, InterruptedException {
        long before = 0;
        for (JsonNode file : files) {
            if (before + entriesOf(file) > skipped) {
                read(file, table, skipped - before, chunks);
            }
            before += entriesOf(file);
        }
    }

    private void read(JsonNode file, Table table, long skipped, Chunks chunks)
            throws IOException, InterruptedException {
        String name = "data/" + file.path("dataFileS3Key").asText().replaceFirst(".*/", "");
        // A full export has no start time. An incremental one may have its data files in the parent folder.
        Location place = description.from() == null || folder.find(name) != null ? folder : parent;
        long records = 0;
        try (DigestInputStream stored = new DigestInputStream(place.open(name), Hashes.digest("MD5"));
                BufferedReader lines = new BufferedReader(new InputStreamReader(
                        new GZIPInputStream(new ConcatenatedGzipStream(stored), 1 << 16), StandardCharsets.UTF_8))) {
            List<ItemChange> chunk = new ArrayList<>();
            long bytes = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (!line.isBlank() && ++records > skipped) {
                    chunk.add(change(StoredItems.parse(Bytes.utf8(line)), table));
                    bytes += line.length();
                }
                if (chunk.size() == CHUNK_ENTRIES || bytes >= CHUNK_BYTES) {
                    chunks.accept(chunk);
                    chunk = new ArrayList<>();
                    bytes = 0;
                }
            }
            // Reads any remaining bytes, so that the MD5 covers the whole file.
            stored.transferTo(OutputStream.nullOutputStream());
            if (records != entriesOf(file)
                    || !contains(
                            file.path("md5Checksum").asText(),
                            stored.getMessageDigest().digest())) {
                throw damaged(place.describe(name), "its checksum or its number of records differs from the manifest");
            }
            chunks.accept(chunk);
        } catch (ZipException | EOFException e) {
            throw damaged(place.describe(name), "it can't be decompressed");
        } catch (Refusal e) {
            throw new IOException(
                    "record " + records + " of " + place.describe(name) + " is damaged, or does not fit table "
                            + table.name() + ": " + e.getMessage(),
                    e);
        }
    }

    private ItemChange change(JsonNode record, Table table) {
        if (description.from() != null && !record.hasNonNull("NewImage")) {
            Item key = WireItems.item(record.has("Keys") ? record.path("Keys") : record.path("Key"));
            table.checkKey(key);
            return new ItemChange(key, null);
        }
        Item item = WireItems.item(record.path(description.from() == null ? "Item" : "NewImage"));
        table.checkItem(item);
        return new ItemChange(item.only(table.key().names()), item);
    }

    private static IOException damaged(String file, String why) {
        return new IOException(file + " is damaged: " + why + ". Copy the export again, without changing its files");
    }
}
