package io.swarm4j.model;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The networks that exist in every swarm without being created: {@code host}, {@code bridge} and
 * {@code none}.
 *
 * <p>They are a matter of each node's runtime alone. The store does not hold them, so that their
 * ids are the same in every swarm. A network that a user has created under one of these names goes
 * before them.
 */
public final class BuiltInNetworks {
  private static final Map<String, Network> BY_NAME =
      Map.of(
          "host", of(1, "host", "host"),
          "bridge", of(2, "bridge", "bridge"),
          "none", of(3, "none", "null"));

  private BuiltInNetworks() {}

  private static Network of(long id, String name, String driver) {
    NetworkSpec spec = NetworkSpecBuilder.builder().name(name).driver(driver).build();
    return Network.create(new NetworkId(0, id), spec);
  }

  /** All of them, by name. */
  public static List<Network> all() {
    return BY_NAME.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /** The one of that id or name, whose case does not matter; null if there is none. */
  public static @Nullable Network find(String reference) {
    Network named = BY_NAME.get(reference.toLowerCase(Locale.ROOT));
    if (named != null) {
      return named;
    }
    return reference.length() != Id.TEXT_LENGTH
        ? null
        : BY_NAME.values().stream()
            .filter(network -> network.id().toString().equals(reference))
            .findFirst()
            .orElse(null);
  }
}
