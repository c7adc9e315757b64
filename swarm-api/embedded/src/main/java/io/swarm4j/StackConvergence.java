package io.swarm4j;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The outcome of waiting for a stack, as {@link Stacks#await} returns it. A stack has converged
 * when all its services match their specs.
 *
 * @param services the outcome for each service, sorted by the name of the service
 */
public record StackConvergence(Map<String, Convergence> services) {

  /**
   * Creates an outcome with an unmodifiable copy of the map that preserves its order.
   *
   * @param services the outcome for each service, sorted by the name of the service
   */
  public StackConvergence {
    services = java.util.Collections.unmodifiableMap(new LinkedHashMap<>(services));
  }

  /** {@return whether every service of the stack matches its spec} */
  public boolean isConverged() {
    return services.values().stream().allMatch(Convergence::isConverged);
  }

  /**
   * Returns {@link #isConverged}. Groovy calls this method for a condition, so a wait that has
   * timed out fails a Spock test.
   *
   * @return whether all services match their specs
   * @since 0.11.0
   */
  public boolean asBoolean() {
    return isConverged();
  }

  /** {@return the names of the services that do not match their specs} */
  public List<String> behind() {
    return services.entrySet().stream()
        .filter(entry -> !entry.getValue().isConverged())
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Returns a description for users, with one line for each service. */
  @Override
  public String toString() {
    return services.entrySet().stream()
        .map(entry -> line(entry.getKey(), entry.getValue().toString()))
        .collect(Collectors.joining("\n"));
  }

  private static String line(String service, String outcome) {
    return outcome.startsWith(service + ": ") ? outcome : service + ": " + outcome;
  }
}
