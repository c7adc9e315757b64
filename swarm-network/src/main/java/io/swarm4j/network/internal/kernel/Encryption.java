package io.swarm4j.network.internal.kernel;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.model.Ip;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Subnet;
import io.swarm4j.network.internal.allocator.OverlayKeys;
import io.swarm4j.network.internal.kernel.KernelConfig.Overlay;
import io.swarm4j.network.internal.kernel.KernelConfig.Remote;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The IPsec configuration for the encrypted overlay networks of a node. It applies ESP in transport
 * mode to the VXLAN packets exchanged with every other node on these networks.
 *
 * <p>Two nodes derive matching configurations from the swarm's keys, without negotiation. Each
 * direction and key has its own SPI and secret, so that no two senders ever use the same AES-GCM
 * key. {@link EncryptionTable} marks the packets to encrypt.
 *
 * @param states the parameters of each security association, keyed by the {@code ip xfrm state}
 *     arguments that identify it
 * @param policies the parameters of each policy, keyed by the {@code ip xfrm policy} arguments that
 *     identify it
 */
record Encryption(Map<String, String> states, Map<String, String> policies) {
  /**
   * The packet mark of traffic that must be encrypted. It is also the {@code reqid} that identifies
   * the swarm's security associations.
   */
  static final int MARK = 0x53344a;

  /** The packet mark of a VXLAN packet that has arrived encrypted. */
  static final int DECRYPTED = 0x53044a;

  /**
   * The priority of the swarm's IPsec policies, which distinguishes them from the policies of other
   * programs.
   */
  static final int PRIORITY = 5344;

  /** The maximum number of bytes that ESP with AES-GCM adds to a packet. */
  static final int OVERHEAD = 40;

  /** The size of the key material: a 128-bit key and a 32-bit salt (RFC 4106, section 8.1). */
  private static final int MATERIAL_BYTES = 20;

  /** The lowest usable SPI. Lower values are reserved (RFC 4303, section 2.1). */
  private static final int LOWEST_SPI = 256;

  static final Encryption NONE = new Encryption(Map.of(), Map.of());

  /** The IPsec security association for one direction between two nodes and one key. */
  private record Association(Ip from, Ip to, int spi, String material) {
    /**
     * Returns a copy with the same SPI and key but other addresses. A host behind NAT needs this,
     * because its local address differs from its advertised address.
     */
    Association between(Ip source, Ip destination) {
      return new Association(source, destination, spi, material);
    }

    static Association of(Ip from, Ip to, OverlayKey key) {
      try {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key.secret().bytes(), "HmacSHA256"));
        byte[] derived =
            mac.doFinal(("esp " + from + " " + to + " " + key.number()).getBytes(UTF_8));
        int spi = ByteBuffer.wrap(derived).getInt(MATERIAL_BYTES);
        return new Association(
            from,
            to,
            Integer.compareUnsigned(spi, LOWEST_SPI) < 0 ? spi + LOWEST_SPI : spi,
            HexFormat.of().formatHex(derived, 0, MATERIAL_BYTES));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException(
            "HmacSHA256 is not available, although every JVM must provide it", e);
      }
    }

    String id() {
      return String.format(Locale.ROOT, "src %s dst %s proto esp spi 0x%08x", from, to, spi);
    }

    String content() {
      return String.format(
          Locale.ROOT, "reqid %d mode transport aead rfc4106(gcm(aes)) 0x%s 128", MARK, material);
    }

    @Override
    public String toString() {
      return id();
    }
  }

  /**
   * Derives the IPsec configuration of a node from its kernel configuration.
   *
   * @param node the node's address as other nodes know it
   * @param local the host's own address, which differs from {@code node} behind NAT
   * @param port the UDP port of VXLAN
   */
  static Encryption of(Ip node, Ip local, int port, KernelConfig config) {
    TreeSet<Ip> peers = new TreeSet<>();
    config.overlays().stream()
        .filter(Overlay::encrypted)
        .forEach(overlay -> overlay.remotes().stream().map(Remote::node).forEach(peers::add));
    OverlayKey encrypting = OverlayKeys.encrypting(config.keys());
    if (peers.isEmpty() || encrypting == null) {
      return NONE;
    }
    Map<String, String> states = new TreeMap<>();
    Map<String, String> policies = new TreeMap<>();
    for (Ip peer : peers) {
      for (OverlayKey key : config.keys()) {
        for (Association each :
            new Association[] {
              Association.of(node, peer, key).between(local, peer),
              Association.of(peer, node, key).between(peer, local)
            }) {
          states.put(each.id(), each.content());
        }
      }
      policies.put(
          String.format(
              Locale.ROOT,
              "src %s dst %s proto udp dport %d dir out mark 0x%x mask 0xffffffff",
              only(local),
              only(peer),
              port,
              MARK),
          String.format(
              Locale.ROOT,
              "priority %d tmpl %s reqid %d mode transport",
              PRIORITY,
              Association.of(node, peer, encrypting).between(local, peer).id(),
              MARK));
    }
    return new Encryption(states, policies);
  }

  private static Subnet only(Ip address) {
    return new Subnet(address, address.isV4() ? 32 : 128);
  }

  /** Returns a summary that omits the secrets, so that they stay out of logs. */
  @Override
  public String toString() {
    return "Encryption[" + states.size() + " states, " + policies.size() + " policies]";
  }
}
