package dev.gramme.protocol.backup;

import dev.gramme.model.version.PurgeFence;

/**
 * Works out how recent a backup is, from the fences that the nodes report with its pages. A restore compares the result
 * with the purges since, because a backup from before a purge could bring deleted values back. If a node does not
 * report a fence, the pages may be older than any purge.
 *
 * @param fence the lowest fence under which a page was read
 * @param purgedFence the fence of the latest purge that any of the nodes had carried out
 * @param dateFence the fence that follows from the date of the pages; it holds only if all members delivered all they
 *     had ({@link PurgeFence#ofBackup})
 */
public record PageFences(PurgeFence fence, PurgeFence purgedFence, PurgeFence dateFence) {
    /** The fences of no pages at all. Each is the neutral element for its part of {@link #with}. */
    public static final PageFences NONE = new PageFences(PurgeFence.HIGHEST, PurgeFence.NONE, PurgeFence.HIGHEST);

    public PageFences with(PageFences other) {
        return new PageFences(
                PurgeFence.min(fence, other.fence),
                PurgeFence.max(purgedFence, other.purgedFence),
                PurgeFence.min(dateFence, other.dateFence));
    }

    /**
     * Whether a node had purged tombstones that another one still had. Either a purge ran during the read, or a node
     * runs on an older copy of its disk.
     */
    public boolean isTorn() {
        return fence.isOlderThan(purgedFence);
    }

    /**
     * Returns the fence of a backup made of these pages. A partition without recent purges has an old fence, so the
     * very next purge would make its backup unusable. The date's fence avoids that, but is valid only if the backup
     * can't have missed a tombstone.
     *
     * @param complete whether all members delivered all they had
     */
    public PurgeFence fence(boolean complete) {
        return complete && !isTorn() ? PurgeFence.max(fence, dateFence) : fence;
    }
}
