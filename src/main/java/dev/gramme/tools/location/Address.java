package dev.gramme.tools.location;

import dev.gramme.runtime.settings.LocalPath;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * A local path or an {@code s3://} URL, as the user has given it. {@link Locations#open} turns the address of a
 * folder into a {@link Location}.
 */
public record Address(String text) {
    private static final Pattern S3 = Pattern.compile("s3://([A-Za-z0-9][A-Za-z0-9._-]{2,254})(?:/(.*))?");

    /** @throws IllegalArgumentException for any other URL, or a path that a shell should have expanded */
    public Address {
        if (LocalPath.isUrl(text) && !S3.matcher(text).matches()) {
            throw new IllegalArgumentException("must be a local path or s3://BUCKET/PATH, not '" + text + "'");
        }
        if (!LocalPath.isUrl(text)) {
            LocalPath.require(text);
        }
    }

    public boolean isInS3() {
        return S3.matcher(text).matches();
    }

    String bucket() {
        return S3.matcher(text).replaceFirst("$1");
    }

    /** Returns the part after the bucket, without a slash at its end. */
    String key() {
        return S3.matcher(text).replaceFirst("$2").replaceFirst("/+$", "");
    }

    /** Returns the last part; empty if the address ends with a slash or is a whole S3 bucket. */
    public String fileName() {
        return isInS3() && key().isEmpty() ? "" : text.substring(text.lastIndexOf('/') + 1);
    }

    /** Returns the address without its {@link #fileName}. */
    public Address folder() {
        return new Address(text.substring(0, text.length() - fileName().length()));
    }

    /** Returns the folder in which this folder lies. A whole S3 bucket is its own parent. */
    public Address parent() {
        return isInS3()
                ? new Address(text.replaceFirst("/+$", "")).folder()
                : new Address(Path.of(text).resolve("..").toString());
    }

    @Override
    public String toString() {
        return text;
    }
}
