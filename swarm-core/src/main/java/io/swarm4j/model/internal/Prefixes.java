package io.swarm4j.model.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.Subnet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Parses and merges the address prefixes that decide what the tasks of tenants may reach. */
public final class Prefixes {
  /** The ranges that are private on every network. */
  public static final List<Subnet> PRIVATE =
      Stream.of("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7")
          .map(Subnet::parse)
          .toList();

  private Prefixes() {}

  /**
   * Parses prefixes such as {@code 10.1.0.0/16}.
   *
   * @throws io.swarm4j.model.InvalidSpecException if a text is no prefix, or has address bits
   *     beyond its length
   */
  public static List<Subnet> parse(String... texts) {
    List<Subnet> prefixes = Stream.of(texts).map(String::strip).map(Subnet::parse).toList();
    Check check = Check.of("Subnet");
    for (Subnet prefix : prefixes) {
      String one = prefix.address() + (prefix.address().isV4() ? "/32" : "/128");
      check.that(
          prefix.address().equals(prefix.first()),
          "cidr",
          prefix,
          prefix.first()
              + "/"
              + prefix.prefix()
              + " for the whole range, or "
              + one
              + " for one address");
    }
    check.orThrow();
    return prefixes;
  }

  /** Returns the prefixes in order, without those that another one covers. */
  public static List<Subnet> widest(Stream<Subnet> prefixes) {
    List<Subnet> widest = new ArrayList<>();
    prefixes
        .distinct()
        .sorted(Comparator.comparing(Subnet::first).thenComparingInt(Subnet::prefix))
        .forEachOrdered(range -> {
          if (widest.stream().noneMatch(wider -> wider.covers(range))) {
            widest.add(range);
          }
        });
    return List.copyOf(widest);
  }
}
