package io.swarm4j.compose;

import io.swarm4j.model.Fault.Code;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Removes the services that {@link ComposeOptions#services} and {@link
 * ComposeOptions#excludedServices} leave out.
 *
 * <p>This happens before the services are read, so an error in a service that is left out, such as
 * a missing {@code env_file}, does not refuse the file.
 */
final class ServiceSelection {
  private ServiceSelection() {}

  /**
   * Returns the compose file with only the services that the options select and their dependencies,
   * and without the excluded services.
   */
  static Yaml apply(Yaml root, ReadContext reading) {
    Set<String> chosen = reading.options().services();
    Set<String> excluded = reading.options().excludedServices();
    if (chosen.isEmpty() && excluded.isEmpty()) {
      return root;
    }
    Map<String, Yaml> services = Tree.entries(Tree.get(root, "services"));
    check(new Value(reading, root, "services"), services.keySet());
    Set<String> kept = new HashSet<>();
    Deque<String> pending = new ArrayDeque<>(chosen.isEmpty() ? services.keySet() : chosen);
    while (!pending.isEmpty()) {
      String name = pending.remove();
      if (!excluded.contains(name) && kept.add(name)) {
        pending.addAll(dependencies(services.get(name), reading));
      }
    }
    Yaml selected =
        Tree.withEach(
            root,
            "services",
            (name, service) -> kept.contains(name) ? withoutDependencies(service, excluded) : null);
    return withoutUnused(selected, reading);
  }

  private static void check(Value at, Set<String> defined) {
    Set<String> chosen = at.reading().options().services();
    Set<String> excluded = at.reading().options().excludedServices();
    Set<String> named = new TreeSet<>(chosen);
    named.addAll(excluded);
    for (String name : named) {
      String service = "service '" + Value.shorten(name) + "'";
      if (!defined.contains(name)) {
        at.fault(
            Code.UNKNOWN_REFERENCE,
            name,
            service + " is selected or excluded, but not defined; write one of " + defined);
      } else if (chosen.contains(name) && excluded.contains(name)) {
        at.fault(
            Code.CONTRADICTION,
            name,
            service + " is both selected and excluded; remove it from one of the two lists");
      }
    }
    if (chosen.isEmpty() && excluded.containsAll(defined)) {
      at.fault(Code.CONTRADICTION, "", "all services are excluded; keep at least one");
    }
  }

  private static List<String> dependencies(@Nullable Yaml service, ReadContext reading) {
    List<String> names = names(Tree.get(service, "depends_on"), reading);
    names(Tree.get(service, "links"), reading).forEach(name -> names.add(name.split(":", 2)[0]));
    names.addAll(SharedNamespaces.owners(service, reading));
    return names;
  }

  private static Yaml withoutDependencies(Yaml service, Set<String> excluded) {
    Yaml result = service;
    for (String key : List.of("depends_on", "links")) {
      Yaml written = Tree.get(service, key);
      if (written instanceof Yaml.Sequence list) {
        List<Yaml> items = new ArrayList<>(list.items());
        items.removeIf(item -> excluded.contains(Tree.text(item).split(":", 2)[0]));
        result = Tree.with(result, Tree.sequence(list.mark(), items), key);
      } else if (written != null) {
        result = Tree.with(result, Tree.without(written, excluded.toArray(String[]::new)), key);
      }
    }
    return result;
  }

  /**
   * Removes from a compose file the unused secrets and configs whose content cannot be read. If the
   * options select or exclude services, this also removes the networks that no remaining service
   * uses.
   */
  static Yaml withoutUnused(Yaml root, ReadContext reading) {
    boolean selected =
        !reading.options().services().isEmpty() || !reading.options().excludedServices().isEmpty();
    Yaml result = root;
    for (String section : List.of("secrets", "configs", "networks")) {
      Set<String> used = new HashSet<>(Set.of(Definitions.DEFAULT_NETWORK));
      for (Yaml service : Tree.entries(Tree.get(root, "services")).values()) {
        used.addAll(names(Tree.get(service, section), reading));
      }
      result =
          Tree.withEach(
              result,
              section,
              (name, definition) -> {
                boolean needless =
                    section.equals("networks") ? selected : lacksContent(definition, reading);
                return needless && !used.contains(name) ? null : definition;
              });
    }
    return result;
  }

  private static boolean lacksContent(Yaml payload, ReadContext reading) {
    String variable = reading.interpolateQuietly(payload, "environment");
    String file = reading.interpolateQuietly(payload, "file");
    try {
      return file.isEmpty()
          ? !variable.isEmpty() && !reading.variables(payload.mark()).containsKey(variable)
          : !reading
              .resolve(Objects.requireNonNull(Tree.get(payload, "file")).mark(), file)
              .toFile()
              .isFile();
    } catch (IllegalArgumentException noPath) {
      // Keeps this secret or config in the compose file, so that PayloadReader reports its
      // malformed path later.
      return false;
    }
  }

  /**
   * Returns the keys of a YAML mapping. For a list, returns the text of each scalar item and the
   * {@code source} of each mapping item.
   */
  private static List<String> names(@Nullable Yaml node, ReadContext reading) {
    List<String> names = new ArrayList<>(Tree.entries(node).keySet());
    if (node instanceof Yaml.Sequence list) {
      list.items()
          .forEach(item ->
              names.add(
                  reading.interpolateQuietly(item) + reading.interpolateQuietly(item, "source")));
    }
    return names;
  }
}
