package dev.gramme.http.access;

import dev.gramme.model.access.Permission;
import org.jspecify.annotations.Nullable;

/**
 * The permission that an HTTP route requires of its client. {@link Routes} assigns one to each path and method, and
 * {@link AccessFilter} enforces it.
 *
 * <p>An access key's permission may be limited to the keys with a prefix. For a request about many keys, such as a
 * listing, the filter can't tell which ones are meant, so the {@code _SOME} values leave that part of the check to the
 * resource.
 */
enum Need {
    /** Public: the request needs no access key. */
    NOTHING(null),
    ANY_KEY(null),
    READ(Permission.READ),
    WRITE(Permission.WRITE),
    /** To read some keys of the bucket. The resource checks which, by {@link dev.gramme.http.Client#check}. */
    READ_SOME(Permission.READ),
    /** To write some keys of the bucket. The resource checks which. */
    WRITE_SOME(Permission.WRITE),
    ADMIN(Permission.ADMIN),
    METRICS(Permission.METRICS);

    final @Nullable Permission permission;

    Need(@Nullable Permission permission) {
        this.permission = permission;
    }

    /** Whether a permission for a part of the bucket is enough to reach the resource. */
    boolean isForSome() {
        return this == READ_SOME || this == WRITE_SOME;
    }
}
