package dev.gramme.sim;

import dev.gramme.sim.backups.ConsistentBackups;
import dev.gramme.sim.changes.StreamedBucket;
import dev.gramme.sim.checks.CatalogueKeepsChanges;
import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.checks.ConditionsExcludeEachOther;
import dev.gramme.sim.checks.IndexesEqualTheirValues;
import dev.gramme.sim.checks.ItemUpdatesCountOnce;
import dev.gramme.sim.checks.NoLockIsLeft;
import dev.gramme.sim.checks.RepeatsChangeNothing;
import dev.gramme.sim.checks.TransactionsAreSerializable;
import dev.gramme.sim.checks.history.ListingsAreComplete;
import dev.gramme.sim.clients.Batcher;
import dev.gramme.sim.clients.BucketQuorumClient;
import dev.gramme.sim.clients.BulkDeleter;
import dev.gramme.sim.clients.CatalogueClient;
import dev.gramme.sim.clients.Client;
import dev.gramme.sim.clients.HedgingClient;
import dev.gramme.sim.clients.IndexedBucket;
import dev.gramme.sim.clients.Lister;
import dev.gramme.sim.clients.RecordBatcher;
import dev.gramme.sim.clients.documents.BusyDocumentClient;
import dev.gramme.sim.clients.documents.DocumentClient;
import dev.gramme.sim.clients.documents.ExpiryClient;
import dev.gramme.sim.clients.rest.CompetingClients;
import dev.gramme.sim.clients.rest.RestClient;
import dev.gramme.sim.clients.strong.BankClient;
import dev.gramme.sim.clients.strong.ItemClient;
import dev.gramme.sim.clients.strong.StrongClient;
import dev.gramme.sim.clients.strong.UndecidedWrites;
import dev.gramme.sim.cluster.SimCluster;
import dev.gramme.sim.history.BulkDeletion;
import dev.gramme.sim.queries.PagesShowEachItemOnce;
import dev.gramme.sim.queries.QueriedTable;
import dev.gramme.sim.scenario.Feature;
import dev.gramme.sim.tables.DroppedBucket;
import dev.gramme.sim.tables.DropsLeaveNothing;
import dev.gramme.sim.tables.LocalIndexesAreConsistent;
import dev.gramme.sim.tables.NamesReachLiveTables;
import dev.gramme.sim.tables.OnlyDueItemsVanish;
import dev.gramme.sim.tables.RecreatedTables;
import dev.gramme.sim.tables.SessionTables;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The clients that a scenario calls for, and the checks of what they have written. */
final class Traffic {
    private final SimCluster cluster;
    private final BiConsumer<Class<?>, List<String>> report;
    private final List<StreamedBucket> streamed;
    private final List<Client> clients = new ArrayList<>();
    private final BucketQuorumClient bucketQuorumClient;
    private final Lister lister;
    private final Batcher batcher;
    private final RecordBatcher recordBatcher;
    private final UndecidedWrites undecided;
    private final Optional<QueriedTable> queried;
    private final @Nullable BulkDeleter deleter;
    private final List<RestClient> restClients;
    private final CompetingClients competing;
    private final List<DocumentClient> documentClients;
    private final List<StrongClient> strongClients;
    private final List<ItemClient> itemClients;
    private final BankClient bank;
    private final List<IndexedBucket> indexed;
    private final LocalIndexesAreConsistent localIndexes;
    private final NamesReachLiveTables tableNames;
    private final List<SessionTables> tables;
    private final List<CatalogueClient> catalogueClients;
    private final RecreatedTables recreatedTables;
    private final DroppedBucket droppedBucket;

    /** @param report takes a checker and its findings */
    Traffic(SimCluster cluster, List<StreamedBucket> streamed, BiConsumer<Class<?>, List<String>> report) {
        this.cluster = cluster;
        this.streamed = streamed;
        this.report = report;
        this.bucketQuorumClient = new BucketQuorumClient(cluster);
        this.lister = new Lister(cluster);
        this.batcher = new Batcher(cluster);
        this.recordBatcher = new RecordBatcher(cluster);
        this.undecided = new UndecidedWrites(cluster);
        this.queried = QueriedTable.of(cluster);
        this.deleter = cluster.bulkDeleter();
        this.restClients = RestClient.of(cluster);
        this.competing = new CompetingClients(cluster);
        this.documentClients = DocumentClient.of(cluster);
        this.strongClients = StrongClient.of(cluster);
        this.itemClients = ItemClient.of(cluster);
        this.bank = new BankClient(cluster);
        this.indexed = IndexedBucket.of(cluster);
        this.localIndexes = new LocalIndexesAreConsistent(cluster);
        this.tableNames = new NamesReachLiveTables(cluster);
        this.tables = SessionTables.of(cluster, tableNames);
        this.catalogueClients = CatalogueClient.of(cluster);
        this.recreatedTables = new RecreatedTables(cluster, tableNames);
        this.droppedBucket = new DroppedBucket(cluster);
    }

    void begin() {
        for (int i = 0; i < cluster.scenario().clients(cluster.workload().clients()); i++) {
            Client client = new Client(cluster, i + 1);
            clients.add(client);
            client.begin();
        }
        if (cluster.scenario().has(Feature.LISTINGS) || cluster.scenario().has(Feature.RECORDS)) {
            lister.begin();
        }
        if (cluster.scenario().has(Feature.LISTINGS)) {
            batcher.begin();
        }
        if (cluster.scenario().has(Feature.RECORDS)) {
            recordBatcher.begin();
        }
        bucketQuorumClient.begin();
        undecided.begin();
        queried.ifPresent(QueriedTable::begin);
        if (deleter != null) {
            deleter.begin();
        }
        restClients.forEach(RestClient::begin);
        competing.begin();
        documentClients.forEach(DocumentClient::begin);
        ExpiryClient.begin(cluster);
        HedgingClient.begin(cluster);
        BusyDocumentClient.begin(cluster);
        strongClients.forEach(StrongClient::begin);
        itemClients.forEach(ItemClient::begin);
        bank.begin();
        indexed.forEach(IndexedBucket::begin);
        localIndexes.begin(indexed);
        tables.forEach(SessionTables::begin);
        catalogueClients.forEach(CatalogueClient::begin);
        streamed.forEach(StreamedBucket::begin);
        droppedBucket.begin();
    }

    /** Comes after the scripted faults, because it withholds changes of buckets too. */
    void beginRecreatingTables() {
        recreatedTables.begin();
    }

    /** Lets this much time pass. */
    void runFor(long nanos) {
        new ConsistentBackups(cluster, bank, cluster.timeline().nowNanos() + nanos).run();
    }

    void finish() {
        clients.forEach(Client::finish);
        bucketQuorumClient.finish();
        lister.finish();
        undecided.finish();
        queried.ifPresent(QueriedTable::finish);
        batcher.finish();
        recordBatcher.finish();
        restClients.forEach(RestClient::finish);
        competing.finish();
        documentClients.forEach(DocumentClient::finish);
        strongClients.forEach(StrongClient::finish);
        itemClients.forEach(ItemClient::finish);
        bank.finish();
        tables.forEach(SessionTables::finish);
        recreatedTables.finish();
        droppedBucket.finish();
        indexed.forEach(IndexedBucket::finish);
        localIndexes.finish();
        catalogueClients.forEach(CatalogueClient::finish);
        streamed.forEach(StreamedBucket::finish);
    }

    void awaitBackgroundWork() {
        droppedBucket.checker().awaitDrops();
        tables.forEach(each -> report.accept(OnlyDueItemsVanish.class, each.awaitUpkeep()));
        BulkDeletion endless = deleter == null ? null : deleter.finish();
        if (endless != null) {
            report.accept(ClusterConverges.class, List.of("without faults, " + endless + " does not end"));
        }
    }

    void checkDropsAfterRemoval() {
        reportDrops(droppedBucket.checker().awaitDropsAfterRemoval());
    }

    /** Few seeds drop a bucket, and a campaign without one must not count the checker as idle. */
    private void reportDrops(List<String> findings) {
        if (cluster.scenario().has(Feature.DROPPED_BUCKET)) {
            report.accept(DropsLeaveNothing.class, findings);
        }
    }

    /** The cluster must have converged. */
    void checkFeatures() {
        report.accept(NamesReachLiveTables.class, tableNames.findings());
        reportDrops(droppedBucket.checker().findings());
        report.accept(NoLockIsLeft.class, NoLockIsLeft.await(cluster));
        report.accept(TransactionsAreSerializable.class, bank.auditAndCheck());
        report.accept(LocalIndexesAreConsistent.class, localIndexes.violations());
        report.accept(IndexesEqualTheirValues.class, new IndexesEqualTheirValues(cluster, indexed).await());
        catalogueClients.forEach(client -> report.accept(CatalogueKeepsChanges.class, client.settleAndCheck()));
        tables.forEach(each -> report.accept(OnlyDueItemsVanish.class, each.lostItems()));
    }

    void checkIndexesAndStrongKeysAgain() {
        report.accept(IndexesEqualTheirValues.class, new IndexesEqualTheirValues(cluster, indexed).await());
        StrongClient.readAll(cluster);
    }

    /** Repeats requests, and reads everything once more. */
    void checkByRequests() {
        report.accept(RepeatsChangeNothing.class, new RepeatsChangeNothing(cluster).check(restClients));
        report.accept(ConditionsExcludeEachOther.class, new ConditionsExcludeEachOther(cluster).check(competing));
        queried.ifPresent(table -> report.accept(PagesShowEachItemOnce.class, table.violations()));
        String unlisted = lister.listsBuckets() ? lister.listAll() : null;
        if (unlisted != null) {
            report.accept(ListingsAreComplete.class, List.of(unlisted));
        }
        report.accept(ItemUpdatesCountOnce.class, cluster.itemUpdates().check(cluster));
        StrongClient.readAll(cluster);
    }
}
