package io.swarm4j.compose;

import io.swarm4j.compose.Project.Need;
import io.swarm4j.model.EngineOptions;
import io.swarm4j.model.Fault.Code;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a service of a Compose project what follows from its use of other services' namespaces or
 * volumes. It depends on those services, joins the networks of the one whose network it shares, and
 * gets the named volumes and bind mounts of {@code volumes_from}.
 */
record SharedNamespaces(Map<String, Yaml> services, ReadContext reading) {

  /** Returns the names of the services whose namespaces or volumes a service uses. */
  static List<String> owners(@Nullable Yaml service, ReadContext reading) {
    return Stream.concat(
            Stream.of("network_mode", "ipc", "pid")
                .map(key -> EngineOptions.serviceOf(reading.interpolateQuietly(service, key)))
                .filter(Objects::nonNull),
            Tree.items(Tree.get(service, "volumes_from")).stream()
                .map(item -> reading.interpolateQuietly(item).split(":", 2)[0]))
        .toList();
  }

  Yaml translate(String name, Yaml service) {
    Yaml own = Tree.get(service, "networks");
    if (own != null
        && !Tree.entries(Tree.byName(own)).isEmpty()
        && !reading.interpolateQuietly(service, "network_mode").isEmpty()) {
      new Value(reading, own, "services." + name + ".networks")
          .reject(
              Code.CONTRADICTION,
              "",
              "networks cannot be combined with network_mode; remove one of them");
    }
    Yaml result = service;
    for (String owner : owners(service, reading)) {
      result = services.containsKey(owner) ? dependingOn(result, owner, service.mark()) : result;
    }
    String owner = EngineOptions.serviceOf(reading.interpolateQuietly(service, "network_mode"));
    Yaml networks = owner == null ? null : Tree.get(services.get(owner), "networks");
    if (networks != null) {
      count(name, service, Tree.entries(Tree.byName(networks)).size());
      result =
          Tree.withEach(
              Tree.with(result, Tree.byName(networks), "networks"),
              "networks",
              (_, _) -> Tree.mapping(service.mark()));
    }
    return volumes(name, result);
  }

  private void count(String name, Yaml service, int copies) {
    reading.countGenerated(
        new Value(reading, service, "services." + name), copies * Limits.PER_OBJECT);
  }

  /** Returns the entries of {@code volumes_from}, each after those of the service that it names. */
  private List<Yaml> volumeSources(String name, Yaml service) {
    List<Yaml> pending = new ArrayList<>(Tree.items(Tree.get(service, "volumes_from")));
    List<Yaml> found = new ArrayList<>();
    Set<String> seen = new HashSet<>(Set.of(name));
    while (!pending.isEmpty()) {
      Yaml item = pending.removeLast();
      String entry = reading.interpolateQuietly(item);
      String owner = entry.split(":", 2)[0];
      if (seen.add(owner)) {
        found.add(item);
        for (Yaml further : Tree.items(Tree.get(services.get(owner), "volumes_from"))) {
          count(name, service, 1);
          String source = reading.interpolateQuietly(further).split(":", 2)[0];
          pending.add(entry.endsWith(":ro") ? Tree.scalar(item.mark(), source + ":ro") : further);
        }
      }
    }
    return found.reversed();
  }

  private Yaml volumes(String name, Yaml service) {
    Map<String, Yaml> byTarget = new LinkedHashMap<>();
    for (Yaml item : volumeSources(name, service)) {
      String[] parts = reading.interpolateQuietly(item).split(":", 2);
      boolean readOnly = parts.length > 1 && parts[1].equals("ro");
      for (Yaml mount : Tree.items(Tree.get(services.get(parts[0]), "volumes"))) {
        count(name, service, 1);
        List<String> source = sourceAndTarget(mount);
        if (source.get(0).isEmpty()) {
          byTarget.remove(source.get(1));
          new Value(reading, item, "services." + name + ".volumes_from")
              .needs(
                  Need.ONE_ENGINE,
                  "the anonymous volume at " + source.get(1) + " cannot be shared; give it a name");
        } else {
          byTarget.put(source.get(1), readOnly ? readOnly(mount, source) : mount);
        }
      }
    }
    if (byTarget.isEmpty()) {
      return service;
    }
    List<Yaml> mounts = new ArrayList<>(Tree.items(Tree.get(service, "volumes")));
    mounts.forEach(own -> byTarget.remove(sourceAndTarget(own).get(1)));
    mounts.addAll(byTarget.values());
    return Tree.with(service, Tree.sequence(service.mark(), mounts), "volumes");
  }

  private List<String> sourceAndTarget(Yaml mount) {
    if (mount instanceof Yaml.Mapping) {
      return List.of(
          reading.interpolateQuietly(mount, "source"), reading.interpolateQuietly(mount, "target"));
    }
    List<String> parts = MountParts.split(reading.interpolateQuietly(mount), _ -> false);
    return parts.size() == 1 ? List.of("", parts.getFirst()) : parts.subList(0, 2);
  }

  private static Yaml readOnly(Yaml mount, List<String> sourceAndTarget) {
    return mount instanceof Yaml.Mapping
        ? Tree.with(mount, Tree.scalar(mount.mark(), "true"), "read_only")
        : Tree.scalar(mount.mark(), String.join(":", sourceAndTarget).replace("$", "$$") + ":ro");
  }

  static Yaml dependingOn(Yaml service, String other, Mark at) {
    Yaml written = Tree.get(service, "depends_on");
    Yaml byName =
        written == null ? service : Tree.with(service, Tree.byName(written), "depends_on");
    return Tree.withDefault(byName, Tree.mapping(at), "depends_on", other);
  }
}
