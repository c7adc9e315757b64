package io.swarm4j.compose;

import io.swarm4j.internal.EngineLabels;
import io.swarm4j.model.Fault.Code;
import io.swarm4j.model.internal.ComposeProject;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Translates the keys with which a service of a Compose project uses the network or the volumes of
 * another service: {@code network_mode: service:NAME} and {@code volumes_from}.
 *
 * <p>Tasks cannot share a network stack. A sidecar therefore joins the networks of the other
 * service, and {@code localhost} in its command and variables is replaced by that service's name.
 */
record SharedNamespaces(Map<String, Yaml> services, ReadContext reading) {
  private static final String SERVICE = "service:";
  private static final String NETWORK_MODE = "network_mode";
  private static final String VOLUMES_FROM = "volumes_from";

  /**
   * Returns the NAME in a service's {@code network_mode: service:NAME}, or an empty string if the
   * service has no such setting.
   */
  static String networkOwner(@Nullable Yaml service, ReadContext reading) {
    String mode = reading.interpolateQuietly(service, NETWORK_MODE);
    return mode.startsWith(SERVICE) ? mode.substring(SERVICE.length()) : "";
  }

  Yaml translate(String name, Yaml service) {
    return volumes(name, network(name, service));
  }

  private Yaml network(String name, Yaml service) {
    Yaml key = Tree.get(service, NETWORK_MODE);
    String owner = networkOwner(service, reading);
    if (key == null || !services.containsKey(owner)) {
      // Leaves the service unchanged. An unusable network_mode is reported later, when the service
      // is read.
      return service;
    }
    Mark at = key.mark();
    reading.warn(
        at,
        "services." + name + "." + NETWORK_MODE,
        "localhost in the command, the variables and the mounted scripts of this service means "
            + owner
            + ", but the service keeps an address of its own; pass the host to a program that"
            + " calls localhost by default, and reach this service as "
            + name);
    Yaml sidecar = dependingOn(Tree.without(service, NETWORK_MODE), owner, at);
    Yaml networks = Tree.get(services.get(owner), "networks");
    if (networks != null) {
      sidecar = Tree.with(sidecar, Tree.byName(networks), "networks");
      sidecar = Tree.withEach(sidecar, "networks", (network, settings) -> Tree.mapping(at));
    }
    for (String texts : List.of("entrypoint", "command", "environment")) {
      Yaml written = Tree.get(sidecar, texts);
      sidecar = written == null ? sidecar : Tree.with(sidecar, calling(owner, written), texts);
    }
    Yaml variable =
        Tree.with(Tree.mapping(at), Tree.scalar(at, owner), ComposeProject.NETWORK_HOST);
    Yaml written = Tree.get(sidecar, "environment");
    return Tree.with(
        sidecar,
        written == null
            ? variable
            : new YamlMerge(reading::interpolateQuietly, true).merge(variable, written),
        "environment");
  }

  /**
   * Replaces {@code localhost} and {@code 127.0.0.1} with the service name {@code owner} in all
   * scalar values of a YAML tree.
   */
  private static Yaml calling(String owner, Yaml node) {
    if (node instanceof Yaml.Scalar text) {
      return new Yaml.Scalar(
          text.mark(), ComposeProject.withLocalhostAs(owner, text.text()), text.plain());
    } else if (node instanceof Yaml.Sequence list) {
      return Tree.sequence(
          list.mark(), list.items().stream().map(item -> calling(owner, item)).toList());
    }
    Yaml mapping = node;
    for (Map.Entry<String, Yaml> entry : Tree.entries(node).entrySet()) {
      mapping = Tree.with(mapping, calling(owner, entry.getValue()), entry.getKey());
    }
    return mapping;
  }

  private Yaml volumes(String name, Yaml service) {
    Yaml result = Tree.without(service, VOLUMES_FROM);
    Map<String, Yaml> byTarget = new LinkedHashMap<>();
    // The runtime shares anonymous volumes between containers, because only it knows those of the
    // images.
    List<String> containers = new ArrayList<>();
    for (Yaml item : Tree.items(Tree.get(service, VOLUMES_FROM))) {
      Value at = new Value(reading, item, "services." + name + "." + VOLUMES_FROM);
      String[] parts = reading.interpolateQuietly(item).split(":", 2);
      if (!services.containsKey(parts[0])) {
        at.drop(Code.UNSUPPORTED, parts[0], "volumes_from must name a service of this project");
        continue;
      }
      result = dependingOn(result, parts[0], item.mark());
      boolean readOnly = parts.length > 1 && parts[1].equals("ro");
      boolean onEngine = isContainer(service) && isContainer(services.get(parts[0]));
      if (onEngine) {
        String owner = reading.options().stackName() + "_" + ComposeProject.serviceName(parts[0]);
        containers.add(readOnly ? owner + ":ro" : owner);
      }
      for (Yaml mount : Tree.items(Tree.get(services.get(parts[0]), "volumes"))) {
        List<String> source = sourceAndTarget(mount);
        if (!source.get(0).isEmpty()) {
          byTarget.put(source.get(1), readOnly ? readOnly(mount, source) : mount);
        } else if (!onEngine) {
          at.drop(
              Code.UNSUPPORTED,
              source.get(1),
              "the anonymous volume at " + source.get(1) + " cannot be shared; give it a name");
        }
      }
    }
    if (!containers.isEmpty()) {
      result =
          Tree.withLabel(
              result,
              EngineLabels.PREFIX + VOLUMES_FROM,
              String.join(",", containers),
              "deploy",
              "labels");
    }
    if (byTarget.isEmpty()) {
      return result;
    }
    List<Yaml> mounts = new ArrayList<>(Tree.items(Tree.get(service, "volumes")));
    mounts.forEach(own -> byTarget.remove(sourceAndTarget(own).get(1)));
    mounts.addAll(byTarget.values());
    return Tree.with(result, Tree.sequence(service.mark(), mounts), "volumes");
  }

  private boolean isContainer(@Nullable Yaml service) {
    return reading.options().containers() && !ContainerTranslation.isProgram(service);
  }

  private List<String> sourceAndTarget(Yaml mount) {
    if (mount instanceof Yaml.Mapping) {
      return List.of(
          reading.interpolateQuietly(mount, "source"), reading.interpolateQuietly(mount, "target"));
    }
    List<String> parts = MountParts.split(reading.interpolateQuietly(mount), letter -> false);
    return parts.size() == 1 ? List.of("", parts.get(0)) : parts.subList(0, 2);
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
