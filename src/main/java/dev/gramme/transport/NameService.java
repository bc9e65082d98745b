package dev.gramme.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Looks up the addresses of other nodes' hosts. Thread-safe. */
public interface NameService {
    NameService SYSTEM = host -> List.of(InetAddress.getAllByName(host));

    /** Returns at least one address. It may block for seconds. */
    List<InetAddress> find(String host) throws UnknownHostException;
}
