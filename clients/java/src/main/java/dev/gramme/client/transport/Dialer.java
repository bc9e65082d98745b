package dev.gramme.client.transport;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Connects a socket to a node, through the JVM's HTTP proxy if it has one. It blocks until done or closed. */
public final class Dialer {
    /** @param proxied see {@link RequestHead#encode} */
    record Route(@Nullable TlsChannel tls, String proxied) {}

    interface Resolver {
        InetAddress lookUp() throws IOException;
    }

    static final class ProxyUnreachableException extends ConnectException {
        private static final long serialVersionUID = 1L;

        ProxyUnreachableException(InetSocketAddress proxy) {
            super("can't connect to the proxy " + proxy.getHostString() + ':' + proxy.getPort()
                    + ". Check the JVM's proxy settings, or add the node to http.nonProxyHosts");
        }
    }

    private final @Nullable SSLContext context;
    private final @Nullable ProxySelector proxies = ProxySelector.getDefault();

    /** @param context null for the JVM's default */
    public Dialer(@Nullable SSLContext context) {
        this.context = context;
    }

    Route dial(SocketChannel socket, Origin origin, Resolver resolver, RequestHead first)
            throws IOException, NoSuchAlgorithmException {
        InetSocketAddress proxy = proxyFor(origin);
        try {
            socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
            socket.connect(proxy == null ? new InetSocketAddress(resolver.lookUp(), origin.port()) : proxy);
        } catch (IOException | UnresolvedAddressException e) {
            ConnectException failure =
                    proxy == null ? new ConnectException(e.getMessage()) : new ProxyUnreachableException(proxy);
            failure.initCause(e);
            throw failure;
        }
        if (!origin.usesTls()) {
            return new Route(null, proxy == null ? "" : "http://" + origin.authority());
        }
        if (proxy != null) {
            socket.write(first.encodeConnect(origin.host() + ':' + origin.port()));
            awaitTunnel(socket);
        }
        TlsChannel tls = new TlsChannel(socket, context == null ? SSLContext.getDefault() : context, origin);
        tls.handshake();
        return new Route(tls, "");
    }

    /** Like {@code java.net.http}, this takes only the first choice, and no SOCKS proxy. */
    private @Nullable InetSocketAddress proxyFor(Origin origin) {
        List<Proxy> choices = proxies == null ? List.of() : proxies.select(URI.create(origin.url() + '/'));
        if (choices.isEmpty() || choices.get(0).type() != Proxy.Type.HTTP) {
            return null;
        }
        InetSocketAddress proxy = (InetSocketAddress) choices.get(0).address();
        return proxy.isUnresolved() ? new InetSocketAddress(proxy.getHostString(), proxy.getPort()) : proxy;
    }

    private static void awaitTunnel(SocketChannel socket) throws IOException {
        ResponseParser response = new ResponseParser();
        ByteBuffer buffer = ByteBuffer.allocate(1_024);
        while (!response.hasHead()) {
            if (socket.read(buffer.clear()) < 0) {
                response.endOfInput();
            }
            response.parse(buffer.flip());
        }
        if (response.status() >= 300) {
            throw new IOException("the proxy has refused a tunnel with HTTP " + response.status());
        }
    }
}
