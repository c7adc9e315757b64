package io.swarm4j.internal.leader;

import io.swarm4j.compose.Stack;
import io.swarm4j.model.Check;
import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.Volume;
import io.swarm4j.model.internal.Names;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Determines and checks which stack an object belongs to, based on the object's {@link
 * Stack#NAMESPACE_LABEL} label.
 */
public final class StackOwnership {
  private StackOwnership() {}

  /** Returns the name of the stack that an object belongs to, or null if it belongs to no stack. */
  public static @Nullable String of(@Nullable StoreObject object) {
    Map<String, String> labels =
        switch (object) {
          case Service service -> service.spec().labels();
          case Network network -> network.spec().labels();
          case Secret secret -> secret.spec().labels();
          case Config config -> config.spec().labels();
          case Cluster _, Node _, Scope _, StoredRecord _, Task _, UsageAccount _, Volume _ ->
              Map.of();
          case null -> Map.of();
        };
    return labels.get(Stack.NAMESPACE_LABEL);
  }

  /**
   * Returns the labels with the namespace label of {@code stack} added. Returns the labels
   * unchanged if {@code stack} is null.
   */
  public static Map<String, String> labels(Map<String, String> labels, @Nullable String stack) {
    if (stack == null || stack.equals(labels.get(Stack.NAMESPACE_LABEL))) {
      return labels;
    }
    Map<String, String> all = new LinkedHashMap<>(labels);
    all.put(Stack.NAMESPACE_LABEL, stack);
    return all;
  }

  /**
   * Returns a copy of the stack in which every object has the stack's namespace label. A stack that
   * was built in code rather than read from a file may lack these labels.
   */
  public static Stack labelled(Stack stack) {
    String name = stack.name();
    return new Stack(
        name,
        stack.services().stream()
            .map(spec -> spec.withLabels(labels(spec.labels(), name)))
            .toList(),
        stack.networks().stream()
            .map(spec -> spec.withLabels(labels(spec.labels(), name)))
            .toList(),
        stack.secrets().stream().map(spec -> spec.withLabels(labels(spec.labels(), name))).toList(),
        stack.configs().stream().map(spec -> spec.withLabels(labels(spec.labels(), name))).toList(),
        stack.externals(),
        stack.warnings(),
        stack.project());
  }

  /**
   * Checks that no name which the stack defines is used by an object outside the stack.
   *
   * @throws ConflictException if names are taken; the message lists all of them
   */
  public static void requireNames(State state, Stack stack) {
    List<String> taken = new ArrayList<>();
    Claims claims = new Claims(stack.name(), taken);
    for (var spec : stack.services()) {
      Service present = state.serviceNamed(spec.name());
      claims.check("service", spec.name(), present, of(present));
    }
    for (var spec : stack.networks()) {
      Network present = state.networkNamed(spec.name());
      claims.check("network", spec.name(), present, of(present));
    }
    for (var spec : stack.secrets()) {
      Secret present = state.secretNamed(spec.name());
      claims.check("secret", spec.name(), present, ofName(state.secrets(), spec.name()));
    }
    for (var spec : stack.configs()) {
      Config present = state.configNamed(spec.name());
      claims.check("config", spec.name(), present, ofName(state.configs(), spec.name()));
    }
    if (!taken.isEmpty()) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS,
          "stack " + stack.name() + " is not deployed: " + String.join("; ", taken));
    }
  }

  /**
   * Returns the stack of services that a program has declared. Its specs lose the label by which a
   * stack from a file is recognized.
   *
   * @throws io.swarm4j.model.InvalidSpecException if the name is invalid, or the list is empty or
   *     repeats a name
   */
  public static Stack declared(String name, List<ServiceSpec> specs) {
    Check check =
        Names.dnsLabel(Check.of("declare"), name, "name")
            .that(
                !specs.isEmpty(),
                Fault.Code.MISSING,
                "specs",
                specs,
                "at least one service; to remove all services, call stacks().remove");
    Set<String> names = new HashSet<>();
    List<ServiceSpec> services = new ArrayList<>();
    for (ServiceSpec spec : specs) {
      check.that(
          names.add(spec.name().toLowerCase(Locale.ROOT)),
          Fault.Code.DUPLICATE,
          "specs[" + services.size() + "].name",
          spec.name(),
          "a name that no other service of the stack has");
      Map<String, String> labels = new LinkedHashMap<>(spec.labels());
      labels.remove(Stack.IMAGE_LABEL);
      services.add(spec.withLabels(labels));
    }
    check.orThrow();
    return new Stack(name, services, List.of(), List.of(), List.of(), List.of(), List.of());
  }

  /**
   * Checks that a declared stack does not come from a file, and that each existing service of one
   * of its names belongs to the stack or to nobody.
   *
   * @throws ConflictException otherwise
   */
  public static void requireDeclarable(State state, Stack stack) {
    List<String> refused = new ArrayList<>();
    if (state.services().stream()
        .filter(service -> !service.isRemoved() && stack.name().equals(of(service)))
        .anyMatch(service -> service.spec().labels().containsKey(Stack.IMAGE_LABEL))) {
      refused.add("a compose file has deployed it (choose another name, or remove that stack)");
    }
    for (ServiceSpec spec : stack.services()) {
      Service present = state.serviceNamed(spec.name());
      if (present == null || stack.name().equals(of(present))) {
        continue;
      }
      if (of(present) != null) {
        refused.add(taken("service", spec.name(), of(present)));
      } else if (present.meta().owner() != null || WorkerLabels.isWorker(present.spec())) {
        refused.add(
            "service "
                + spec.name()
                + " already exists and belongs to "
                + (present.meta().owner() == null ? "a declared worker" : "a record")
                + " (rename the service, or remove the other service)");
      }
    }
    if (!refused.isEmpty()) {
      throw new ConflictException(
          ConflictException.Kind.EXISTS,
          "stack " + stack.name() + " is not declared: " + String.join("; ", refused));
    }
  }

  /**
   * Returns the stack that owns the secret or config with the given name, or null if there is none.
   * Before Swarm4J 0.3.0, the versions of one secret or config could belong to different stacks.
   * This method therefore uses the oldest version that belongs to a stack.
   */
  private static <T extends StoreObject & VersionedPayload> @Nullable String ofName(
      List<T> all, String name) {
    return all.stream()
        .filter(version -> version.which().name().equalsIgnoreCase(name))
        .sorted(Comparator.comparingInt(version -> version.which().version()))
        .map(StackOwnership::of)
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(null);
  }

  /**
   * Checks that new labels do not move a secret or config to another stack. The docker CLI attempts
   * such an update when it deploys a secret or config whose name is taken.
   *
   * @throws ConflictException if the labels name a different stack
   */
  public static <T extends StoreObject & VersionedPayload> void requireSameOwner(
      T present, Map<String, String> labels) {
    String wanted = labels.get(Stack.NAMESPACE_LABEL);
    if (wanted != null && !wanted.equals(of(present))) {
      String kind = present instanceof Secret ? "secret" : "config";
      throw new ConflictException(
          ConflictException.Kind.EXISTS, taken(kind, present.which().name(), of(present)));
    }
  }

  private static String taken(String kind, String name, @Nullable String owner) {
    return kind
        + " "
        + name
        + " already exists and belongs to "
        + (owner == null ? "no stack" : "stack " + owner)
        + (kind.equals("service")
            ? " (rename the service or the stack, or remove the other service)"
            : " (give it another name, or declare it 'external: true' to share it)");
  }

  private record Claims(String stack, List<String> refused) {
    void check(String kind, String name, @Nullable StoreObject present, @Nullable String owner) {
      if (present != null && !stack.equals(owner)) {
        refused.add(taken(kind, name, owner));
      }
    }
  }
}
