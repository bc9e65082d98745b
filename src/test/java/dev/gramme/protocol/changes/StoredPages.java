package dev.gramme.protocol.changes;

import dev.gramme.model.ring.Key;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.HybridLogicalClock;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.core.history.ValueChange;
import java.util.List;

/** Makes the stored states of pages, for tests outside this package. */
public final class StoredPages {
    private StoredPages() {}

    /** A page of a history, in which the key's value is deleted. */
    public static VersionSet ofChange(Key key, long deletedMillis, long publishedMillis) {
        Version before = new Version(new Dot(7, 1), 1, Content.value(Bytes.utf8("old"), "text/plain"));
        Version after = new Version(new Dot(7, 2), 2, Content.delete());
        ValueChange change = new ValueChange(new Dot(7, 3), deletedMillis, false, before, after);
        Page page = new Page(1, publishedMillis, List.of(new Page.Entry(key, change)), Page.Link.NONE);
        return Register.alone(new Version(new Dot(7, 4), HybridLogicalClock.firstOf(publishedMillis), page.encode()));
    }
}
