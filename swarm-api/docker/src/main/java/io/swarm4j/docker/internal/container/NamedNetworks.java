package io.swarm4j.docker.internal.container;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.Attachment;
import io.swarm4j.model.Network;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Represents a network of the swarm as a bridge network of the engine, on which the engine's own
 * name server answers for services and tasks.
 */
public final class NamedNetworks {
  private static final int MAX_LABEL = 63;

  private NamedNetworks() {}

  /** Returns the request that creates a network, to which the caller can add further settings. */
  public static ObjectNode request(String name, boolean internal, Map<String, String> labels) {
    ObjectNode request = JsonNodeFactory.instance.objectNode();
    request.put("Name", name).put("Internal", internal).put("EnableIPv6", false);
    labels.forEach(request.putObject("Labels")::put);
    return request;
  }

  /**
   * Returns the names under which a task is found on one of its networks.
   *
   * @param own the names that lead only to this task, in addition to its name and slot
   */
  public static List<String> aliases(
      TaskContext task, Attachment attachment, Network network, List<String> own) {
    Set<String> names = new LinkedHashSet<>(List.of(task.name()));
    names.addAll(own);
    for (String name : serviceNames(task.service().name(), attachment.aliases())) {
      names.addAll(List.of(name, "tasks." + name, task.task().slot() + "." + name));
    }
    return alsoQualified(names, network);
  }

  /**
   * Returns each name by itself and followed by the name of the network, as in {@code
   * db.shop_default}. The engine would append only its own name for the network.
   */
  public static List<String> alsoQualified(Collection<String> names, Network network) {
    return Stream.concat(names.stream(), names.stream().map(name -> name + "." + network.name()))
        .distinct()
        .toList();
  }

  public static List<String> serviceNames(String service, List<String> aliases) {
    return Stream.concat(Stream.of(service), aliases.stream()).distinct().toList();
  }

  /** Replaces the end of a name that is too long for a DNS label by a hash of the whole name. */
  public static String shortened(String name) {
    if (name.length() <= MAX_LABEL) {
      return name;
    }
    String hash = "-" + UUID.nameUUIDFromBytes(name.getBytes(UTF_8)).toString().substring(24);
    return name.substring(0, MAX_LABEL - hash.length()) + hash;
  }
}
