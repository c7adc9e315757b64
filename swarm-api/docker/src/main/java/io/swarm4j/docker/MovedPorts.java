package io.swarm4j.docker;

import com.github.dockerjava.api.command.CreateContainerCmd;
import io.swarm4j.agent.TaskContext;
import io.swarm4j.model.PortSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Adapts a server that advertises its published port to its clients, such as Kafka, to the free
 * port that has replaced that port in a test.
 *
 * @param moved the free port for each fixed port that has been replaced
 */
record MovedPorts(Map<Integer, Integer> moved) {
  private static final Pattern PAIR = Pattern.compile("(\\d{1,5})=(\\d{1,5})");
  private static final Pattern LOCAL =
      Pattern.compile("\\b(localhost|127\\.0\\.0\\.1):(\\d{1,5})\\b");
  private static final Pattern SETTING = Pattern.compile("(?i)advertise[\\w.-]*\\s*[=: ]\\s*\\S+");
  private static final Pattern NAME = Pattern.compile("(?i)[\\w.-]*advertise[\\w.-]*");

  static MovedPorts of(ServiceSpec service) {
    return new MovedPorts(
        PAIR.matcher(service.task().container().env().getOrDefault("SWARM_MOVED_PORTS", ""))
            .results()
            .collect(
                Collectors.toMap(
                    pair -> Integer.valueOf(pair.group(1)),
                    pair -> Integer.valueOf(pair.group(2)))));
  }

  /**
   * Returns the port of localhost for each port that a broker of a service may advertise. A broker
   * also advertises the ports of the other brokers of its stack.
   */
  static Map<Integer, Integer> advertisedBy(ServiceSpec service, View view) {
    Map<Integer, Integer> ports = new HashMap<>();
    Set<Integer> published = new HashSet<>();
    for (Service each : view.services()) {
      each.spec().endpoint().ports().forEach(port -> published.add(port.published()));
      ports.putAll(of(each.spec()).moved());
    }
    // A port that only the test's properties name is published without having been moved.
    for (PortSpec port : service.endpoint().ports()) {
      if (port.published() != 0 && !published.contains(port.target())) {
        ports.putIfAbsent(port.target(), port.published());
      }
    }
    return ports;
  }

  /**
   * Replaces the ports of localhost in the variables and options whose names contain "advertise".
   */
  void applyTo(CreateContainerCmd command) {
    if (command.getEnv() != null) {
      command.withEnv(Stream.of(command.getEnv()).map(this::inVariable).toList());
    }
    if (command.getEntrypoint() != null) {
      command.withEntrypoint(inWords(List.of(command.getEntrypoint())));
    }
    if (command.getCmd() != null) {
      command.withCmd(inWords(List.of(command.getCmd())));
    }
  }

  String inVariable(String entry) {
    return NAME.matcher(entry).lookingAt() ? replaced(entry) : inSettings(entry);
  }

  List<String> inWords(List<String> words) {
    List<String> result = new ArrayList<>();
    for (int i = 0; i < words.size(); i++) {
      boolean isValue = i > 0 && NAME.matcher(words.get(i - 1)).matches();
      result.add(isValue ? replaced(words.get(i)) : inSettings(words.get(i)));
    }
    return result;
  }

  private String inSettings(String text) {
    return SETTING
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(replaced(found.group())));
  }

  private String replaced(String text) {
    return LOCAL
        .matcher(text)
        .replaceAll(
            found -> {
              Integer port = Integer.valueOf(found.group(2));
              return found.group(1) + ":" + moved.getOrDefault(port, port);
            });
  }

  /**
   * Opens the free ports on the container's own localhost too. A client in the container, such as a
   * health check, is sent to the advertised port as well.
   */
  void openInside(TaskContext task, HelperContainer helper, PortBridge bridge) throws IOException {
    for (PortSpec port : task.service().endpoint().ports()) {
      if (port.protocol() == PortSpec.Protocol.TCP && moved.containsValue(port.published())) {
        helper.listen("127.0.0.1", port.published(), caller -> bridge.open(port.target()));
      }
    }
  }
}
