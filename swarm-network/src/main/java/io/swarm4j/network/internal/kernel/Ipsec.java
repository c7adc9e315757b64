package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.dataplane.Difference;
import io.swarm4j.network.internal.kernel.NatTable.Family;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads and configures the IPsec states and policies that encrypt overlay networks on a host. All
 * methods block, and this class is not thread-safe.
 */
final class Ipsec {
  private static final Pattern SPI = Pattern.compile("\\bspi (0x[0-9a-f]{8})\\b");
  private static final Pattern STATE =
      Pattern.compile("(?ms)^(src \\S+ dst \\S+)\\s+(proto esp spi \\w+).*?\\boseq (0x\\w+)");
  private static final long RENEWAL_THRESHOLD = 1L << 31;

  private final NamespaceTools host;

  Ipsec(NetworkNamespace namespace, CommandRunner commands) {
    this.host = new NamespaceTools(namespace, commands);
  }

  /** Returns what the kernel lacks for IPsec and its nftables rules, or an empty string. */
  String checkSupport(Family path) {
    String feature =
        "ESP with AES-GCM ("
            + (path == Family.V4 ? "CONFIG_INET_ESP" : "CONFIG_INET6_ESP")
            + ", CONFIG_CRYPTO_GCM)";
    String loopback = path == Family.V4 ? "127.0.0.1" : "::1";
    String probe = "src " + loopback + " dst " + loopback + " proto esp spi 0x53344a00";
    try {
      addProbe(probe);
      host.ip(List.of("xfrm state delete " + probe));
      feature = "nftables for bridges and inet (CONFIG_NF_TABLES_BRIDGE, CONFIG_NFT_FIB_INET)";
      host.checkNft(new EncryptionTable(Set.of("0x1"), 1, path).create());
      return "";
    } catch (KernelException refused) {
      return "the kernel lacks " + feature + ": " + refused.getMessage();
    }
  }

  private void addProbe(String probe) {
    String key = "aead rfc4106(gcm(aes)) 0x" + "00".repeat(20) + " 128";
    try {
      host.ip(List.of("xfrm state add " + probe + " mode transport " + key));
    } catch (KernelException refused) {
      // A process that was killed during the check has left its probe behind.
      if (!String.valueOf(refused.getMessage()).contains("File exists")) {
        throw refused;
      }
    }
  }

  /**
   * Begins a change of the encryption settings by adding the new IPsec security associations,
   * policies and packet marks. The old security associations and marks stay until {@link #end} is
   * called. This ensures that no packet leaves unencrypted, and that packets encrypted with old
   * keys can still be received.
   */
  void begin(Encryption before, Encryption after, EncryptionTable table, EncryptionTable next) {
    List<String> changes = new ArrayList<>();
    after
        .states()
        .forEach((id, content) -> addIfOther("state add", id, content, before.states(), changes));
    after
        .policies()
        .forEach(
            (id, content) -> addIfOther("policy update", id, content, before.policies(), changes));
    host.ip(changes);
    if (!table.with(next).equals(table)) {
      nft(table.with(next));
    }
  }

  private static void addIfOther(
      String verb, String id, String content, Map<String, String> before, List<String> changes) {
    if (!content.equals(before.get(id))) {
      changes.add("xfrm " + verb + " " + id + " " + content);
    }
  }

  /**
   * Finishes the change from one IPsec configuration to the next. Removes the security
   * associations, policies and packet marking rules that the new configuration no longer needs.
   */
  void end(Encryption before, Encryption after, EncryptionTable table, EncryptionTable next) {
    if (!table.with(next).equals(next)) {
      nft(next);
    }
    List<String> changes = new ArrayList<>();
    before.policies().keySet().stream()
        .filter(id -> !after.policies().containsKey(id))
        .forEach(id -> changes.add("xfrm policy delete " + id));
    before.states().keySet().stream()
        .filter(id -> !after.states().containsKey(id))
        .forEach(id -> changes.add("xfrm state delete " + id));
    host.ip(changes);
  }

  /**
   * Makes the swarm's IPsec configuration match {@code wanted}, whatever its current state.
   * Security associations that are already correct stay in use.
   */
  void replace(Encryption wanted, EncryptionTable table) {
    if (wanted.equals(Encryption.NONE)) {
      // A network without peers needs its rules too, because a later change adds only the peers.
      nft(table);
      removeStatesAndPolicies();
      return;
    }
    // Treats each existing security association with a desired SPI as correct. Its key need not be
    // compared, because the SPI is derived from the same secret as the key.
    Map<String, String> present = new TreeMap<>();
    sentByAssociation()
        .keySet()
        .forEach(id -> present.put(id, wanted.states().getOrDefault(id, "")));
    Encryption found = new Encryption(present, Map.of());
    begin(found, wanted, new EncryptionTable(Set.of(), table.port(), table.path()), table);
    end(found, wanted, table, table);
  }

  /**
   * Recreates each IPsec security association that has sent about half of its maximum of 2^32
   * packets. An association stops sending at that maximum. Key rotation normally replaces
   * associations much earlier, but keys are not rotated while the swarm has no leader.
   *
   * <p>The receiving node does not need to be notified. It keeps no replay window, so it accepts
   * sequence numbers that start over. Nonces do not repeat although the key stays the same, because
   * Linux derives them from a new random value for each association.
   *
   * @return the number of associations that were recreated
   */
  int renewWorn(Encryption inForce) {
    if (inForce.equals(Encryption.NONE)) {
      return 0;
    }
    List<String> changes = new ArrayList<>();
    sentByAssociation()
        .forEach((id, sent) -> {
          String content = inForce.states().get(id);
          if (content != null && sent >= RENEWAL_THRESHOLD) {
            changes.add("xfrm state delete " + id);
            changes.add("xfrm state add " + id + " " + content);
          }
        });
    host.ip(changes);
    return changes.size() / 2;
  }

  /**
   * Returns the number of packets that each of the swarm's security associations has sent, keyed by
   * the {@code ip xfrm state} arguments that identify the association.
   */
  private Map<String, Long> sentByAssociation() {
    Map<String, Long> sent = new TreeMap<>();
    STATE
        .matcher(list("state", "list", "nokeys", "reqid", Integer.toString(Encryption.MARK)))
        .results()
        // While an IKE daemon runs on the host, the kernel replaces a lost association with a
        // placeholder that has the same SPI but no key.
        .filter(each -> each.group().contains("aead "))
        .forEach(each -> sent.put(each.group(1) + " " + each.group(2), Long.decode(each.group(3))));
    return sent;
  }

  /**
   * Removes the swarm's IPsec policies and states, and their nftables tables. A host without IPsec
   * support is not an error.
   */
  void remove() {
    host.nft(
        host.run("nft", "list", "tables")
            .lines()
            .map(String::strip)
            .filter(table -> table.endsWith(" " + EncryptionTable.NAME))
            .map(table -> "delete " + table)
            .toList());
    removeStatesAndPolicies();
  }

  private void removeStatesAndPolicies() {
    for (String all :
        List.of(
            "policy deleteall priority " + Encryption.PRIORITY,
            "state deleteall reqid " + Encryption.MARK)) {
      try {
        host.ip(List.of("xfrm " + all));
      } catch (KernelException hasNone) {
        return;
      }
    }
  }

  /**
   * Returns a difference for each desired IPsec state, policy or nftables rule that is missing in
   * the kernel.
   */
  List<Difference> differences(Encryption intended, EncryptionTable table) {
    List<Difference> found = new ArrayList<>();
    if (!intended.equals(Encryption.NONE)) {
      String usable = String.join("\n", sentByAssociation().keySet());
      compare("IPsec state ", intended.states().keySet(), usable, found);
      compare("IPsec policy ", intended.policies().values(), list("policy", "list"), found);
    }
    found.addAll(MissingRules.find(host, table.create()));
    return found;
  }

  /**
   * Adds an entry to {@code found} for each desired IPsec security association or policy that is
   * missing from the kernel. An item counts as missing if its Security Parameter Index (SPI) does
   * not appear in {@code listing}.
   */
  private static void compare(
      String what, Iterable<String> intended, String listing, List<Difference> found) {
    Set<String> present = new HashSet<>();
    SPI.matcher(listing).results().forEach(each -> present.add(each.group(1)));
    for (String each : intended) {
      Matcher spi = SPI.matcher(each);
      if (spi.find() && !present.contains(spi.group(1))) {
        found.add(new Difference(what + spi.group(1), "present", ""));
      }
    }
  }

  private String list(String... words) {
    List<String> command = new ArrayList<>(List.of("ip", "xfrm"));
    command.addAll(List.of(words));
    return host.run(command.toArray(String[]::new));
  }

  private void nft(EncryptionTable table) {
    host.nft(table.create());
  }
}
