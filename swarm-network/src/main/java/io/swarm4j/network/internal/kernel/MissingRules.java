package io.swarm4j.network.internal.kernel;

import io.swarm4j.network.dataplane.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds the parts of the swarm's nftables tables that a host has lost, by comparing the tables with
 * the commands that create them. All methods block.
 *
 * <p>A finding causes an automatic repair, so the comparison must not depend on how a version of
 * nft formats its output. Rules and compound elements are therefore only counted. Maps are left to
 * the doctor, because they balance connections and protect nothing.
 */
final class MissingRules {
  /** Matches interface names, MAC addresses and IPv4 addresses, which nft lists as given. */
  private static final Pattern LITERAL = Pattern.compile("\".*\"|(\\w\\w:){5}\\w\\w|[\\d.]+");

  private static final String CHAIN = "nftables chain ";

  private final Map<String, Integer> rules = new TreeMap<>();
  private final Map<String, List<String>> elements = new TreeMap<>();

  private MissingRules() {}

  /** Returns a difference for each missing table, and for each incomplete chain or set. */
  static List<Difference> find(NamespaceTools host, List<String> commands) {
    Map<String, MissingRules> tables = new TreeMap<>();
    for (String command : commands) {
      if (command.startsWith("add rule ") || command.startsWith("add element ")) {
        String[] words = command.split(" ", 6);
        MissingRules table =
            tables.computeIfAbsent(words[2] + " " + words[3], _ -> new MissingRules());
        if (words[1].equals("rule")) {
          table.rules.merge(words[4], 1, Integer::sum);
        } else if (!words[5].contains(" : ")) {
          String list = words[5].substring("{ ".length(), words[5].length() - " }".length());
          table.elements.put(words[4], List.of(list.split(", ", -1)));
        }
      }
    }
    List<Difference> found = new ArrayList<>();
    tables.forEach((name, table) -> table.compare(host, name, found));
    return found;
  }

  /** Returns a difference for each incomplete chain of an existing table. */
  static List<Difference> inChains(NamespaceTools host, List<String> commands) {
    return find(host, commands).stream().filter(each -> each.place().startsWith(CHAIN)).toList();
  }

  private void compare(NamespaceTools host, String table, List<Difference> found) {
    String listing;
    try {
      listing = host.run(("nft -n list table " + table).split(" ", -1));
    } catch (KernelException failed) {
      if (!String.valueOf(failed.getMessage()).contains("No such file or directory")) {
        throw failed;
      }
      found.add(new Difference("nftables table " + table, "present", ""));
      return;
    }
    Map<String, Integer> counts = NftListing.countRules(listing);
    rules.forEach((chain, wanted) -> {
      int actual = counts.getOrDefault(chain, 0);
      if (actual < wanted) {
        String place = CHAIN + table + " " + chain;
        found.add(new Difference(place, wanted + " rules", actual + " rules"));
      }
    });
    Map<String, Map<String, String>> sets = NftListing.read(listing);
    elements.forEach((set, wanted) -> {
      Set<String> actual = sets.getOrDefault(set, Map.of()).keySet();
      if (actual.size() < Set.copyOf(wanted).size()
          || wanted.stream().anyMatch(element -> lacks(actual, element))) {
        String place = "nftables set " + table + " " + set;
        found.add(new Difference(place, String.join(", ", wanted), String.join(", ", actual)));
      }
    });
  }

  private static boolean lacks(Set<String> actual, String element) {
    if (element.startsWith("0x")) {
      // Older versions of nft list a VXLAN identifier in decimal.
      return !actual.contains(element) && !actual.contains(Long.decode(element).toString());
    }
    return LITERAL.matcher(element).matches() && !actual.contains(element);
  }
}
