package dev.gramme.it.backup;

import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Hashes;
import dev.gramme.tools.location.Location;
import dev.gramme.tools.location.Upload;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Base64;
import java.util.List;
import java.util.zip.GZIPOutputStream;

/** Writes exports in the layout that AWS documents. */
final class DynamoDbExports {
    private DynamoDbExports() {}

    /**
     * @param location stands for the folder AWSDynamoDB
     * @param fromHour negative for a full export
     */
    static void write(Location location, String id, int fromHour, int toHour, List<String> records) throws IOException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(data)) {
            out.write(json(String.join("\n", records)));
        }
        String file = (fromHour < 0 ? id + "/" : "") + "data/" + id + ".json.gz";
        String times = fromHour < 0
                ? "'exportTime':" + time(toHour)
                : "'exportFromTime':" + time(fromHour) + ",'exportToTime':" + time(toHour);
        byte[] summary = json("{'exportArn':'%s','tableId':'t',%s,'itemCount':%d,'outputFormat':'DYNAMODB_JSON'}"
                .formatted(id, times, records.size()));
        put(location, file, data.toByteArray());
        put(
                location,
                id + "/manifest-files.json",
                json("{'itemCount':%d,'md5Checksum':'%s','dataFileS3Key':'AWSDynamoDB/%s'}"
                        .formatted(records.size(), md5(data.toByteArray()), file)));
        put(location, id + "/manifest-summary.json", summary);
        put(location, id + "/manifest-summary.md5", json(md5(summary)));
    }

    private static String time(int hour) {
        return "'2027-01-12T%02d:00:00.000Z'".formatted(hour);
    }

    static byte[] json(String text) {
        return Bytes.utf8(text.replace('\'', '"') + "\n").array();
    }

    private static String md5(byte[] bytes) {
        return Base64.getEncoder().encodeToString(Hashes.digest("MD5").digest(bytes));
    }

    static void put(Location location, String name, byte[] content) throws IOException {
        try (Upload file = location.create(name)) {
            file.out().write(content);
            file.commit();
        }
    }
}
