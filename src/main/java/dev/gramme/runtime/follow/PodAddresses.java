package dev.gramme.runtime.follow;

import dev.gramme.transport.PeerTransport.NameService;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Looks up the pods of this node's StatefulSet, by names such as {@code gramme-1.gramme-nodes}, at the API server. A
 * recreated pod has a new address, but a cluster's DNS commonly repeats the old one for 30 seconds.
 *
 * <p>DNS answers for all other names, and whenever the API server fails or refuses.
 */
final class PodAddresses implements NameService {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** After a failure, lookups go straight to DNS for this long, so that they don't queue up behind timeouts. */
    static final Duration PAUSE = Duration.ofSeconds(10);

    private final KubernetesApi api;
    private final Pattern podAndService;
    private final NameService dns;
    private final LongSupplier nanoTime;
    private volatile long pausedUntilNanos;

    PodAddresses(KubernetesApi api, String statefulSet, NameService dns, LongSupplier nanoTime) {
        this.api = api;
        this.podAndService = Pattern.compile("(" + Pattern.quote(statefulSet) + "-[0-9]+)\\.([a-z0-9-]+)");
        this.dns = dns;
        this.nanoTime = nanoTime;
        this.pausedUntilNanos = nanoTime.getAsLong();
    }

    @Override
    public List<InetAddress> find(String host) throws UnknownHostException {
        Matcher name = podAndService.matcher(host);
        if (!name.matches() || nanoTime.getAsLong() - pausedUntilNanos < 0) {
            return dns.find(host);
        }
        String pod = name.group(1);
        KubernetesApi.Answer answer = get(pod);
        if (answer.isAbsent(pod)) {
            throw new UnknownHostException("there is no pod " + pod);
        }
        if (!answer.text("/spec/subdomain").equals(name.group(2))) {
            return dns.find(host);
        }
        byte[] address = NetUtil.createByteArrayFromIpAddressString(answer.text("/status/podIP"));
        if (address == null) {
            throw new UnknownHostException("the pod " + pod + " has not started yet");
        }
        return List.of(InetAddress.getByAddress(host, address));
    }

    private KubernetesApi.Answer get(String pod) {
        try {
            return api.get(KubernetesApi.PODS + pod, TIMEOUT);
        } catch (IOException e) {
            LOG.debugf(e, "asking DNS for the address of %s instead", pod);
            pausedUntilNanos = nanoTime.getAsLong() + PAUSE.toNanos();
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
        return KubernetesApi.Answer.of(503, "{}");
    }
}
