package dev.gramme.transport;

import dev.gramme.transport.PeerTransport.NameService;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Connects to a host by name or address. Names are looked up on separate threads, because the JDK blocks until the name
 * service answers, which may take seconds, and the event loops carry the traffic between nodes. The connection's
 * remote address keeps the host name. If TLS is configured, it is started on the new connection. Event loop only.
 */
final class Connector {
    /** The most simultaneous lookups; others wait. */
    private static final int MAX_LOOKUPS = 4;

    private final NetClient client;
    private final NameService names;
    private final WorkerExecutor lookups;
    private final @Nullable TlsConnections tls;
    private final boolean plainToo;

    /**
     * @param tls null for plain TCP
     * @param plainToo with {@code tls}, whether to use plain TCP to those who have no TLS
     */
    Connector(Vertx vertx, NetClient client, NameService names, @Nullable TlsConnections tls, boolean plainToo) {
        this.client = client;
        this.names = names;
        this.tls = tls;
        this.plainToo = plainToo;
        this.lookups = vertx.createSharedWorkerExecutor("gramme-names", MAX_LOOKUPS);
    }

    Future<NetSocket> connect(HostAndPort address) {
        if (tls == null) {
            return open(address);
        }
        return open(address)
                .compose(tls::connect)
                .recover(failure -> plainToo && failure instanceof NotSslRecordException
                        ? open(address)
                        : Future.failedFuture(failure));
    }

    /** Connects without TLS. */
    Future<NetSocket> open(HostAndPort address) {
        String host = address.host();
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return client.connect(address.port(), host);
        }
        return lookups.executeBlocking(() -> names.find(host).getFirst(), false)
                .compose(found ->
                        client.connect(SocketAddress.inetSocketAddress(new InetSocketAddress(found, address.port()))));
    }

    Future<Void> close() {
        return Future.join(client.close(), lookups.close()).mapEmpty();
    }
}
