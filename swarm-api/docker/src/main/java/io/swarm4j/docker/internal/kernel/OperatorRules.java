package io.swarm4j.docker.internal.kernel;

import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Notice;
import io.swarm4j.network.dataplane.kernel.NetworkNamespace;
import io.swarm4j.store.View;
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
  private static final Pattern DORMANT = Pattern.compile("^\\s*flags .*\\bdormant\\b");
  private static final Pattern OF_IPTABLES =
      Pattern.compile("^-A (?!SWARM4J-)\\S+ (?:.* )?-d (\\S+) -i s4jb\\+ .*-j (?:DROP|REJECT)\\b");

  /** Unlike a listing of iptables, these programs create no table. */
  private static final String LISTINGS =
      "nft -t list ruleset; iptables-save; ip6tables-save; iptables-legacy-save; ip6tables-legacy-save";

  private static final Duration LIMIT = Duration.ofSeconds(3);

  private OperatorRules() {}

  /**
   * Returns the doctor's notices about the rules that a node lacks. This method blocks. A firewall
   * that cannot be read counts as one without rules.
   */
  static List<Notice> notices(NetworkNamespace host, View view, NodeId node) {
    List<Notice> ofIpv6 = Ipv6Notices.ofTenantNetworks(view);
    boolean hasTenants =
        view.tasksOn(node).stream()
            .anyMatch(task -> !task.scope().isEmpty() && !task.state().isTerminal());
    if (!hasTenants && ofIpv6.isEmpty()) {
      return List.of();
    }
    Set<String> families;
    String finding = "no rule of its firewall was found that keeps them from your private network";
    try {
      families = families(listings(host));
    } catch (IOException unreadable) {
      families = Set.of();
      finding =
          "its firewall could not be read ("
              + unreadable.getMessage()
              + "), so they may reach your private network";
    }
    if (families.contains("ip")) {
      return families.contains("ip6") ? List.of() : ofIpv6;
    } else if (!hasTenants) {
      return List.of();
    }
    Node known = view.node(node);
    return List.of(
        new Notice(
            Notice.Kind.PRIVATE_NETWORK_OPEN,
            "node " + (known == null ? node : known.hostname()),
            "it has containers of tenants, and " + finding,
            "load the rules from step 2 of docs/securing-tenants.md at each boot"));
  }

  private static List<String> listings(NetworkNamespace host) throws IOException {
    List<String> command =
        new ArrayList<>(
            host.path().isEmpty() ? List.of() : List.of("nsenter", "--net=" + host.path(), "--"));
    command.addAll(List.of("sh", "-c", LISTINGS));
    ProcessBuilder listing =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
    return Subprocess.run(listing, "", LIMIT).output().lines().toList();
  }

  /**
   * Returns {@code ip} and {@code ip6}, as far as the listings have such rules outside the swarm's
   * own tables and dormant tables.
   */
  static Set<String> families(List<String> listings) {
    Set<String> families = new HashSet<>();
    boolean ignored = false;
    for (String line : listings) {
      ignored = line.startsWith("table ") ? line.contains(" swarm4j") : ignored;
      ignored |= DORMANT.matcher(line).find();
      Matcher ofNft = OF_NFT.matcher(line);
      Matcher ofIptables = OF_IPTABLES.matcher(line);
      if (!ignored && ofNft.find()) {
        families.add(ofNft.group(1));
      } else if (ofIptables.find()) {
        families.add(ofIptables.group(1).contains(":") ? "ip6" : "ip");
      }
    }
    return families;
  }
}
