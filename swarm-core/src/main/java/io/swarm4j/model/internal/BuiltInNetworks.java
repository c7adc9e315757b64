package io.swarm4j.model.internal;

import io.swarm4j.model.Id;
import io.swarm4j.model.Network;
import io.swarm4j.model.NetworkId;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpecBuilder;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Provides the networks {@code host}, {@code bridge} and {@code none}, which exist in every swarm
 * without being created.
 *
 * <p>The runtime of each node implements these networks locally. They are not stored, and have the
 * same fixed ids in every swarm. A user-created network with one of these names takes precedence
 * over the built-in network.
 *
 * @since 0.2.0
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

  /** {@return all built-in networks, sorted by name} */
  public static List<Network> all() {
    return BY_NAME.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(Map.Entry::getValue)
        .toList();
  }

  /**
   * {@return the built-in network with the given id or name, or null if there is none}
   *
   * @param reference the full id, or the name in any case
   */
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
