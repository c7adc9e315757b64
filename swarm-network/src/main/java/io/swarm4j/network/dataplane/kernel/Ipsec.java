package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.network.dataplane.Difference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads and writes what a host's kernel encrypts for overlays. Blocks; not thread-safe. */
final class Ipsec {
  private static final Pattern SPI = Pattern.compile("\\bspi (0x[0-9a-f]{8})\\b");
  private static final Pattern STATE =
      Pattern.compile("(?ms)^(src \\S+ dst \\S+)\\s+(proto esp spi \\w+).*?\\boseq (0x\\w+)");
  private static final long WORN = 1L << 31;
  private static final String PROBE = "src 127.0.0.1 dst 127.0.0.1 proto esp spi 0x53344a00";

  private final NetworkNamespace namespace;
  private final CommandRunner commands;

  Ipsec(NetworkNamespace namespace, CommandRunner commands) {
    this.namespace = namespace;
    this.commands = commands;
  }

  /** Why this host can not encrypt overlays; empty if it can. */
  String obstacle() {
    try {
      ip(
          List.of(
              "xfrm state add "
                  + PROBE
                  + " mode transport aead rfc4106(gcm(aes)) 0x"
                  + "00".repeat(20)
                  + " 128"));
      ip(List.of("xfrm state delete " + PROBE));
      return "";
    } catch (KernelException refused) {
      return String.valueOf(refused.getMessage()).strip();
    }
  }

  /**
   * Begins what the new configuration asks for; what the old one does continues, so that no packet
   * leaves unencrypted and none is lost that another node sends by the old keys.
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
    ip(changes);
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

  /** Ends what the new configuration does not ask for. */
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
    ip(changes);
  }

  /** Puts it in the place of whatever there is of ours; what is right already stays in use. */
  void replace(Encryption wanted, EncryptionTable table) {
    if (wanted.equals(Encryption.NONE)) {
      remove();
      return;
    }
    // The number of an association follows from its secret, so that the same number is the same.
    Map<String, String> present = new TreeMap<>();
    sentByAssociation()
        .keySet()
        .forEach(id -> present.put(id, wanted.states().getOrDefault(id, "")));
    Encryption found = new Encryption(present, Map.of());
    begin(found, wanted, new EncryptionTable(Set.of(), table.port()), table);
    end(found, wanted, table, table);
  }

  /**
   * Makes the associations anew that have used up half of their 2^32 packets, after which they
   * would send no more. New keys come long before that, unless no manager leads.
   *
   * <p>The receiver need not know: it keeps no window of numbers. And Linux derives the nonces of
   * each association from a random value of its own, so that they do not repeat.
   *
   * @return how many there were
   */
  int renewWorn(Encryption inForce) {
    if (inForce.equals(Encryption.NONE)) {
      return 0;
    }
    List<String> changes = new ArrayList<>();
    sentByAssociation()
        .forEach(
            (id, sent) -> {
              String content = inForce.states().get(id);
              if (content != null && sent >= WORN) {
                changes.add("xfrm state delete " + id);
                changes.add("xfrm state add " + id + " " + content);
              }
            });
    ip(changes);
    return changes.size() / 2;
  }

  /** How many packets each of our associations has sent, by the words that identify it. */
  private Map<String, Long> sentByAssociation() {
    Map<String, Long> sent = new TreeMap<>();
    STATE
        .matcher(list("state", "list", "nokeys", "reqid", Integer.toString(Encryption.MARK)))
        .results()
        .forEach(each -> sent.put(each.group(1) + " " + each.group(2), Long.decode(each.group(3))));
    return sent;
  }

  /** Removes all that is ours, if the host has anything of the kind. */
  void remove() {
    nft(new EncryptionTable(Set.of(), 0));
    for (String all :
        List.of(
            "policy deleteall priority " + Encryption.PRIORITY,
            "state deleteall reqid " + Encryption.MARK)) {
      try {
        ip(List.of("xfrm " + all));
      } catch (KernelException hasNone) {
        return;
      }
    }
  }

  /** What differs from what is meant to be in force. */
  List<Difference> differences(Encryption intended, EncryptionTable table) {
    List<Difference> found = new ArrayList<>();
    if (!intended.equals(Encryption.NONE)) {
      compare("IPsec state ", intended.states().keySet(), list("state", "list", "nokeys"), found);
      compare("IPsec policy ", intended.policies().values(), list("policy", "list"), found);
      String listing = "";
      try {
        listing =
            commands.run(
                namespace.command("nft", "-n", "list", "table", "ip", EncryptionTable.NAME), "");
      } catch (KernelException absent) {
        // all of them are missing
      }
      Set<String> marked = new HashSet<>();
      NftListing.read(listing).values().forEach(set -> marked.addAll(set.keySet()));
      table.networks().stream()
          .filter(vni -> !marked.contains(vni))
          .filter(vni -> !marked.contains(Long.decode(vni).toString())) // as older nft lists it
          .forEach(vni -> found.add(new Difference("IPsec mark of network " + vni, "set", "")));
    }
    return found;
  }

  /** Each has a number of its own, by which it is found again. */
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
    return commands.run(namespace.command(command.toArray(String[]::new)), "");
  }

  private void ip(List<String> batch) {
    if (!batch.isEmpty()) {
      commands.run(namespace.command("ip", "-batch", "-"), String.join("\n", batch) + "\n");
    }
  }

  private void nft(EncryptionTable table) {
    commands.run(namespace.command("nft", "-f", "-"), String.join("\n", table.create()) + "\n");
  }
}
