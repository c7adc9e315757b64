package io.swarm4j.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Affinity;
import io.swarm4j.model.Affinity.Kind;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Meta;
import io.swarm4j.model.Node;
import io.swarm4j.model.Node.Availability;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.NodeBuilder;
import io.swarm4j.model.NodeDescriptionBuilder;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.NodeStatus;
import io.swarm4j.model.Placement;
import io.swarm4j.model.Placement.SpreadPreference;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SlotKey;
import io.swarm4j.model.SoftConstraint;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.model.TopologyLimit;
import io.swarm4j.scheduler.PlacementOptions;
import io.swarm4j.scheduler.internal.Decision;
import io.swarm4j.scheduler.internal.PlacementEngine;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.StoreTransaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Ids;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the placement cases in {@code placement-cases.txt}, one per line. A service must get the
 * same nodes and the same pending reasons whether it is defined through the Java API or in a
 * compose file.
 */
class PlacementCasesTest {
  private static final Instant NOW = Instant.EPOCH;
  private static final long GIB = 1L << 30;

  private final Ids ids = new Ids(Chance.seeded(1));

  static Stream<String> cases() throws IOException {
    try (InputStream file = PlacementCasesTest.class.getResourceAsStream("placement-cases.txt")) {
      String text = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
      return text.lines().filter(line -> !line.isBlank() && !line.startsWith("#"));
    }
  }

  @ParameterizedTest
  @MethodSource("cases")
  void tasksArePlacedByTheRulesOfTheJavaApi(String line) {
    check(line, PlacementCasesTest::built);
  }

  @ParameterizedTest
  @MethodSource("cases")
  void tasksArePlacedByTheRulesOfAComposeFile(String line) {
    check(line, PlacementCasesTest::composed);
  }

  /**
   * A way to define services. Converts the replica count and the rules of each named service into a
   * spec.
   */
  private interface Path {
    List<ServiceSpec> specs(Map<String, Wanted> services);
  }

  private record Wanted(int replicas, List<String[]> rules) {}

  private void check(String line, Path path) {
    String[] columns = line.split("\\|");
    StoreTransaction tx = new StoreTransaction(View.EMPTY, NOW, Integer.MAX_VALUE);
    for (String node : columns[0].trim().split(" ")) {
      tx.put(node(node));
    }
    Map<String, Wanted> wanted = new LinkedHashMap<>();
    for (String service : columns[1].split(";")) {
      String[] parts = service.trim().split(" ", 2);
      String[] name = parts[0].split("\\*");
      List<String[]> rules = new ArrayList<>();
      if (parts.length > 1) {
        for (String rule : parts[1].split(" \\+ ")) {
          rules.add(rule.trim().split(" ", 2));
        }
      }
      wanted.put(name[0], new Wanted(Integer.parseInt(name[1]), rules));
    }
    List<Task> tasks = new ArrayList<>();
    for (ServiceSpec spec : path.specs(wanted)) {
      Service service = tx.put(Service.create(ids.service(), spec));
      for (int slot = 1; slot <= ((ServiceMode.Replicated) spec.mode()).replicas(); slot++) {
        tasks.add(task(service, slot));
      }
    }
    View view = tx.result();
    PlacementOptions options = PlacementOptions.builder().seed(1).build();
    List<Decision> decisions = PlacementEngine.of(view, options).place(tasks, view, NOW);

    for (String expected : columns[2].split(";(?![^(]*\\))")) {
      String service = expected.trim().split(" ", 2)[0];
      List<Decision> own =
          decisions.stream()
              .filter(each -> view.specOf(each.task()).name().equals("s_" + service))
              .toList();
      assertThat(service + " " + outcome(own, view)).matches(pattern(expected));
    }
  }

  private static String pattern(String expected) {
    String text = expected.trim();
    int bracket = text.indexOf('(');
    String nodes = (bracket < 0 ? text : text.substring(0, bracket)).replace("?", "[a-z0-9]+");
    return bracket < 0 ? nodes : nodes + "\\Q" + text.substring(bracket) + "\\E";
  }

  private static String outcome(List<Decision> decisions, View view) {
    String places =
        decisions.stream()
            .map(each ->
                each instanceof Decision.Placed placed
                    ? Objects.requireNonNull(view.node(placed.node())).hostname()
                    : "-")
            .sorted()
            .collect(Collectors.joining(" "));
    Decision last = decisions.get(decisions.size() - 1);
    return last instanceof Decision.Refused refused
        ? places + refused.text().replace("no suitable node", "")
        : places;
  }

  private Node node(String text) {
    String[] parts = text.split("/");
    Map<String, String> labels = new TreeMap<>();
    for (int i = 1; i < parts.length; i++) {
      String[] label = parts[i].split("=", 2);
      labels.put(label[0], label[1]);
    }
    long memory = Long.parseLong(labels.getOrDefault("memory", "64"));
    labels.remove("memory");
    return NodeBuilder.builder()
        .id(ids.node())
        .spec(new NodeSpec(null, labels, NodeRole.WORKER, Availability.ACTIVE))
        .description(
            NodeDescriptionBuilder.builder()
                .hostname(parts[0])
                .resources(Resources.of(16, memory * GIB))
                .build())
        .status(new NodeStatus(NodeState.READY, "", "10.0.0.1", NOW))
        .build();
  }

  private Task task(Service service, int slot) {
    return new Task(
        ids.task(),
        Meta.NEW,
        service.id(),
        service.specVersion(),
        new SlotKey.Numbered(slot),
        null,
        TaskState.RUNNING,
        TaskStatus.of(TaskState.PENDING, NOW, ""),
        List.of(),
        List.of(),
        0,
        1,
        null);
  }

  private static List<ServiceSpec> built(Map<String, Wanted> services) {
    List<ServiceSpec> specs = new ArrayList<>();
    services.forEach((name, wanted) -> {
      ServiceSpec spec = ServiceSpec.of("s_" + name, "i").withReplicas(wanted.replicas());
      for (String[] rule : wanted.rules()) {
        spec = with(spec, rule[0], rule[1], services);
      }
      specs.add(spec);
    });
    return specs;
  }

  private static ServiceSpec with(
      ServiceSpec spec, String kind, String text, Map<String, Wanted> services) {
    Placement placement = spec.task().placement();
    Placement changed =
        switch (kind) {
          case "near" ->
              placement.withAffinities(
                  and(placement.affinities(), affinity(Kind.NEAR, text, services)));
          case "apart" ->
              placement.withAffinities(
                  and(placement.affinities(), affinity(Kind.APART, text, services)));
          case "topology" ->
              placement.withTopology(and(placement.topology(), TopologyLimit.parse(text)));
          case "prefer" ->
              placement.withWishes(and(placement.wishes(), SoftConstraint.parse(text)));
          case "constraint" ->
              placement.withConstraints(and(placement.constraints(), Constraint.parse(text)));
          case "spread" -> placement.withPreferences(List.of(new SpreadPreference(text)));
          case "per-node" -> placement.withMaxReplicasPerNode(Integer.parseInt(text));
          case "memory", "cpus" -> placement;
          default -> throw new IllegalArgumentException(kind);
        };
    ServiceSpec ruled = spec.withTask(spec.task().withPlacement(changed));
    return switch (kind) {
      case "memory" -> reserving(ruled, Resources.of(0, Long.parseLong(text) * GIB));
      case "cpus" -> reserving(ruled, Resources.of(Double.parseDouble(text), 0));
      default -> ruled;
    };
  }

  private static ServiceSpec reserving(ServiceSpec spec, Resources reserved) {
    return spec.withTask(spec.task().withResources(new ResourceRequirements(null, reserved, 0)));
  }

  private static Affinity affinity(Kind kind, String text, Map<String, Wanted> services) {
    Affinity read = Affinity.parse(kind, text);
    String name = services.containsKey(read.service()) ? "s_" + read.service() : read.service();
    return new Affinity(kind, name, read.attribute(), read.weight());
  }

  private static <T> List<T> and(List<T> present, T next) {
    List<T> all = new ArrayList<>(present);
    all.add(next);
    return all;
  }

  private static List<ServiceSpec> composed(Map<String, Wanted> services) {
    StringBuilder file = new StringBuilder("services:\n");
    services.forEach((name, wanted) -> {
      file.append("  " + name + ":\n    image: i\n    deploy:\n");
      file.append("      replicas: " + wanted.replicas() + "\n");
      file.append("      placement:\n");
      section(file, wanted, "constraint", "constraints", "'%s'");
      section(file, wanted, "spread", "preferences", "{spread: %s}");
      for (String[] rule : wanted.rules()) {
        if (rule[0].equals("per-node")) {
          file.append("        max_replicas_per_node: " + rule[1] + "\n");
        }
      }
      file.append("        x-comment: none\n      x-swarm4j:\n");
      for (String kind : List.of("near", "apart", "topology", "prefer")) {
        section(file, wanted, kind, kind, "%s");
      }
      for (String[] rule : wanted.rules()) {
        if (rule[0].equals("memory") || rule[0].equals("cpus")) {
          file.append("      resources: {reservations: {" + rule[0] + ": ");
          file.append((rule[0].equals("cpus") ? "'" + rule[1] + "'" : rule[1] + "G") + "}}\n");
        }
      }
    });
    return Yml.read(file.toString()).services();
  }

  private static void section(
      StringBuilder file, Wanted wanted, String kind, String key, String format) {
    List<String> items =
        wanted.rules().stream()
            .filter(rule -> rule[0].equals(kind))
            .map(rule -> String.format(format, rule[1]))
            .toList();
    if (!items.isEmpty()) {
      file.append("        " + key + ": [" + String.join(", ", items) + "]\n");
    }
  }
}
