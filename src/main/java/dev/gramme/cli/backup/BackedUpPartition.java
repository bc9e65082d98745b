package dev.gramme.cli.backup;

import dev.gramme.api.backup.BackupManifest;
import dev.gramme.protocol.antientropy.MerkleTree;
import dev.gramme.protocol.codec.BackupPage;
import dev.gramme.protocol.message.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;

/** Reads what a backup holds of one partition: its whole file, with the leaves replaced that changed later. */
final class BackedUpPartition {
    private final Path data;
    private final Manifest manifest;
    private final BackupManifest.File file;

    /** @param directory of the backups */
    BackedUpPartition(Path directory, Manifest manifest, BackupManifest.File file) {
        this.data = Manifest.data(directory);
        this.manifest = manifest;
        this.file = file;
    }

    /** @throws IOException if a file is damaged, or is not the one that the manifest names */
    void read(BackupFile.Pages pages) throws IOException {
        LeafTotals older = new LeafTotals();
        BackupManifest.Changes changes = file.changes();
        if (changes == null) {
            read(file.file(), file.records(), file.sha256(), older, pages);
            return;
        }
        BitSet replaced = BackupFile.replacedLeaves(data.resolve(changes.file()));
        read(file.file(), file.records(), file.sha256(), older, (page, bytes) -> without(replaced, page, bytes, pages));
        LeafTotals newer = new LeafTotals();
        read(changes.file(), changes.records(), changes.sha256(), newer, pages);
        if (!changes.root().equals(Long.toHexString(older.rootWith(replaced, newer)))) {
            throw new IOException(data.resolve(changes.file()) + " does not belong to " + file.file());
        }
    }

    private void read(String name, long records, String sha256, LeafTotals leaves, BackupFile.Pages pages)
            throws IOException {
        Path path = data.resolve(name);
        BackupFile.Facts facts = BackupFile.read(path, file.partition(), manifest.partitions(), leaves, pages);
        if (!facts.sha256().equals(sha256) || facts.records() != records) {
            throw new IOException(path + " is damaged: it does not match the manifest of backup " + manifest.name()
                    + " (its SHA-256 is " + facts.sha256() + ")");
        }
    }

    private void without(BitSet replaced, BackupPage page, byte[] bytes, BackupFile.Pages pages) throws IOException {
        List<Message.KeyState> kept = page.records().stream()
                .filter(each -> !replaced.get(MerkleTree.leafOf(each.key().token(), manifest.partitions())))
                .toList();
        if (kept.size() == page.records().size()) {
            pages.page(page, bytes);
        } else {
            BackupPage rest = new BackupPage(true, kept, page.complete());
            pages.page(rest, rest.encode());
        }
    }
}
