package io.swarm4j.docker.internal.kernel;

import io.swarm4j.network.dataplane.kernel.NetworkNamespace;
import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the rules with which a host's operator keeps tasks from other machines. Such a rule drops
 * or rejects packets that come from the bridges of overlays and go to certain addresses.
 */
final class OperatorRules {
  private static final Pattern OF_NFT =
      Pattern.compile("iifname \"s4jb\\*\".* (ip6?) daddr .*\\b(?:drop|reject)\\b");
  private static final Pattern OF_IPTABLES =
      Pattern.compile("^-A (?!SWARM4J-)\\S+ (?:.* )?-d (\\S+) -i s4jb\\+ .*-j (?:DROP|REJECT)\\b");

  /** Unlike a listing of iptables, these programs create no table. */
  private static final String LISTINGS =
      "nft -t list ruleset; iptables-save; ip6tables-save; iptables-legacy-save; ip6tables-legacy-save";

  private static final Duration LIMIT = Duration.ofSeconds(3);

  private OperatorRules() {}

  /**
   * Checks whether the operator has such a rule for IPv4, and none for IPv6. This method blocks.
   */
  static boolean coverOnlyIpv4(NetworkNamespace host) throws IOException {
    List<String> command =
        new ArrayList<>(
            host.path().isEmpty() ? List.of() : List.of("nsenter", "--net=" + host.path(), "--"));
    command.addAll(List.of("sh", "-c", LISTINGS));
    ProcessBuilder listing =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    return families(Subprocess.run(listing, "", LIMIT).output().lines().toList())
        .equals(Set.of("ip"));
  }

  /**
   * Returns {@code ip} and {@code ip6}, as far as the listings have such rules outside the swarm's
   * own tables.
   */
  static Set<String> families(List<String> listings) {
    Set<String> families = new HashSet<>();
    boolean own = false;
    for (String line : listings) {
      own = line.startsWith("table ") ? line.contains(" swarm4j") : own;
      Matcher ofNft = OF_NFT.matcher(line);
      Matcher ofIptables = OF_IPTABLES.matcher(line);
      if (!own && ofNft.find()) {
        families.add(ofNft.group(1));
      } else if (ofIptables.find()) {
        families.add(ofIptables.group(1).contains(":") ? "ip6" : "ip");
      }
    }
    return families;
  }
}
