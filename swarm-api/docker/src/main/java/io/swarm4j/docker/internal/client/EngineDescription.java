package io.swarm4j.docker.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.model.GenericResource;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeDescription.Plugin;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.Resources;
import io.swarm4j.model.UnavailableException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Caches the information that an engine reports about its machine and its settings. The cache is
 * refreshed whenever the engine becomes reachable. This class is thread-safe.
 */
public final class EngineDescription {
  private static final Map<String, String> PLUGIN_TYPES =
      Map.of("docker.volumedriver", "Volume", "docker.logdriver", "Log");

  private final EngineConnection engine;
  private volatile NodeDescription latest;
  private volatile long process;
  private volatile Identity identity = new Identity("", "");
  private volatile EngineSettings settings = EngineSettings.DEFAULT;
  private volatile List<Path> imageFolders = List.of();

  /**
   * Identifies an engine among the engines of one machine, regardless of the socket through which
   * it is reached. Neither component is unique on its own.
   *
   * @param id the engine's id, which is the same for engines that share a configuration directory
   * @param root the engine's data directory, whose path may be the same for engines that run in
   *     containers
   */
  public record Identity(String id, String root) {}

  public EngineDescription(EngineConnection engine) {
    this.engine = engine;
    this.latest = ask();
  }

  public NodeDescription latest() {
    return latest;
  }

  /**
   * Returns the id of the engine's process, or 0 if this JVM cannot guard the engine's containers.
   */
  public long process() {
    return process;
  }

  public Identity identity() {
    return identity;
  }

  public EngineSettings settings() {
    return settings;
  }

  /** Returns the folders with the engine's images, as far as this process can see them. */
  public List<Path> imageFolders() {
    return imageFolders;
  }

  /** Fetches the information from the engine again. This method blocks. */
  public void refresh() {
    latest = ask();
  }

  /**
   * Fetches {@code /info} and returns the node's description, updating the identity and settings as
   * well. The response is read as a JSON tree, because docker-java's class lacks generic resources
   * and is slow to initialize.
   */
  private NodeDescription ask() {
    EngineConnection.Answer answer = engine.get("/info", Map.of());
    JsonNode info = answer.json();
    if (answer.status() != 200) {
      throw new UnavailableException(
          String.format(
              Locale.ROOT,
              "the container engine at %s failed to answer GET /info (HTTP status %d): %s",
              engine.address(),
              answer.status(),
              info.path("message").asText("")));
    }
    identity = new Identity(info.path("ID").asText(""), info.path("DockerRootDir").asText(""));
    settings = EngineSettings.of(info, engine.address());
    imageFolders =
        Transports.isLocal(engine.address()) ? ImageFolders.of(info, Path.of("/")) : List.of();
    process = Transports.isLocal(engine.address()) ? EngineProcess.find(identity.root()) : 0;
    return new NodeDescription(
            info.path("Name").asText(""),
            new Platform(
                info.path("OSType").asText("linux"),
                HostFacts.architecture(info.path("Architecture").asText(""))),
            resources(info),
            info.path("ServerVersion").asText(""),
            labels(info.path("Labels")),
            plugins(info.path("Plugins")))
        .withImages(new NodeDescription.Images(List.of(), true));
  }

  private static Resources resources(JsonNode info) {
    Resources plain = Resources.of(info.path("NCPU").asInt(), info.path("MemTotal").asLong());
    List<GenericResource> generic = new ArrayList<>();
    for (JsonNode each : info.path("GenericResources")) {
      JsonNode named = each.path("NamedResourceSpec");
      JsonNode discrete = each.path("DiscreteResourceSpec");
      if (named.isObject()) {
        String value = named.path("Value").asText();
        generic.add(new GenericResource.Named(named.path("Kind").asText(), value));
      } else if (discrete.isObject()) {
        long count = discrete.path("Value").asLong();
        generic.add(new GenericResource.Discrete(discrete.path("Kind").asText(), count));
      }
    }
    return new Resources(plain.nanoCpus(), plain.memoryBytes(), generic);
  }

  private static Map<String, String> labels(JsonNode lines) {
    Map<String, String> labels = new TreeMap<>();
    for (JsonNode line : lines) {
      String[] label = line.asText().split("=", 2);
      labels.put(label[0], label.length == 1 ? "" : label[1]);
    }
    return labels;
  }

  private List<Plugin> plugins(JsonNode byType) {
    Set<String> types = new TreeSet<>();
    byType.fieldNames().forEachRemaining(types::add);
    List<Plugin> plugins = new ArrayList<>();
    for (String type : types) {
      byType.get(type).forEach(name -> plugins.add(new Plugin(type, name.asText())));
    }
    if (engine.isPodman()) {
      // Adds the plugins that work with Podman although it does not list them. Podman accepts
      // json-file as an alias for k8s-file and has a host network, and the swarm implements overlay
      // networks on Podman's bridges.
      plugins.add(new Plugin("Log", "json-file"));
      plugins.add(new Plugin("Network", "host"));
      plugins.add(new Plugin("Network", "overlay"));
    } else {
      managedPlugins().stream().filter(plugin -> !plugins.contains(plugin)).forEach(plugins::add);
    }
    return plugins;
  }

  /**
   * Returns the enabled volume and log plugins of {@code docker plugin ls}, which {@code /info}
   * omits.
   */
  private List<Plugin> managedPlugins() {
    List<Plugin> plugins = new ArrayList<>();
    EngineConnection.Answer answer = engine.get("/plugins", Map.of());
    if (answer.status() == 200) {
      for (JsonNode plugin : answer.json()) {
        for (JsonNode type : plugin.at("/Config/Interface/Types")) {
          String kind = PLUGIN_TYPES.get(type.asText().replaceFirst("/.*", ""));
          if (plugin.path("Enabled").asBoolean() && kind != null) {
            plugins.add(new Plugin(kind, plugin.path("Name").asText()));
          }
        }
      }
    }
    return plugins;
  }
}
