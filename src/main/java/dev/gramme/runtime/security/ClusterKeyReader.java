package dev.gramme.runtime.security;

import dev.gramme.model.version.Bytes;
import dev.gramme.runtime.settings.NodeConfig;
import dev.gramme.runtime.settings.PlainBridge;
import dev.gramme.runtime.settings.Settings;
import dev.gramme.runtime.settings.StartRefusedException;
import dev.gramme.tls.CertificateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Reads the <em>cluster key</em>, the secret that all nodes share to authenticate their messages and to sign the
 * contexts that clients carry. There are several only while an operator replaces one.
 */
public final class ClusterKeyReader {
    static final int MIN_BYTES = 16;
    static final int MAX_BYTES = 4_096;

    /** The file name that stands for the key that is derived from the cluster's name. */
    private static final String DERIVED = "derived";

    private static final Logger LOG = Logger.getLogger("gramme");

    private ClusterKeyReader() {}

    /**
     * Returns the keys, of which the first is used for signing and all are accepted. The name {@code derived} stands
     * for a key computed from the cluster's name, which detects damage but not forgery. So a node that requires TLS
     * refuses to sign with it.
     *
     * @throws StartRefusedException if there is no key that can be used; the message says how to make one
     */
    public static List<Bytes> read(NodeConfig config) {
        List<String> names = config.get(Settings.CLUSTER_KEY_FILE).orElseGet(() -> usual(config));
        boolean requiresTls =
                config.get(Settings.TLS).isPresent() && config.get(Settings.PLAIN_BRIDGE) == PlainBridge.REFUSE;
        if (requiresTls && names.getFirst().equals(DERIVED)) {
            throw new StartRefusedException(
                    "anybody can derive a cluster key from the cluster's name, so a node with TLS needs a secret one."
                            + " Create it with: head -c 32 /dev/urandom > cluster.key, and name it first in"
                            + " --cluster-key-file on every node");
        }
        List<Bytes> keys = new ArrayList<>();
        for (String name : names) {
            keys.add(name.equals(DERIVED) ? derive(config.get(Settings.CLUSTER)) : read(Path.of(name)));
        }
        if (requiresTls && names.contains(DERIVED)) {
            LOG.warn("this node accepts a cluster key that anybody can derive from the cluster's name. When all nodes"
                    + " have the new key, leave 'derived' out of --cluster-key-file");
        }
        return keys;
    }

    /**
     * The keys if no file is given. Nodes without TLS have only the derived one, so it comes first as long as
     * {@code --plain-bridge accept} lets this node talk to them.
     */
    private static List<String> usual(NodeConfig config) {
        Optional<String> withTls = config.get(Settings.TLS).map(tls -> tls + "/" + CertificateFiles.CLUSTER_KEY);
        return config.get(Settings.PLAIN_BRIDGE) == PlainBridge.REFUSE
                ? List.of(withTls.orElse(DERIVED))
                : Stream.concat(Stream.of(DERIVED), withTls.stream()).toList();
    }

    private static Bytes read(Path file) {
        try {
            byte[] key = Files.readAllBytes(file);
            if (key.length < MIN_BYTES || key.length > MAX_BYTES) {
                throw new StartRefusedException("the cluster key file " + file + " has " + key.length
                        + " bytes, but a key needs " + MIN_BYTES + " to " + MAX_BYTES
                        + ". Create one with: head -c 32 /dev/urandom > " + file);
            }
            SecretFiles.warnIfPublic(file);
            return Bytes.of(key);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "the cluster key file " + file + " can't be read: " + e
                            + ". Create one with: head -c 32 /dev/urandom > FILE, and give every node the same file",
                    e);
        }
    }

    private static Bytes derive(String cluster) {
        return Bytes.utf8("gramme cluster key of " + cluster).sha256();
    }
}
