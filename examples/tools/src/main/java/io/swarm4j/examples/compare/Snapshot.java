package io.swarm4j.examples.compare;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state of a swarm, normalized so that it can be compared with that of another swarm. Ids are
 * replaced by names, and timestamps are dropped. Addresses and ports that the swarm chooses are
 * replaced by placeholders.
 */
final class Snapshot {
  private static final Pattern ID = Pattern.compile("\\b(?:[0-9a-z]{25}|[0-9a-f]{64})\\b");
  private static final Pattern VOLATILE =
      Pattern.compile("I[Dd]|Version|Created|\\w+At|JobIteration|LastExecution|.*vxlanid_list");
  private static final Set<String> NOTHING = Set.of("", "null", "0", "false", "default");
  private static final Set<String> ENDED = Set.of("complete", "shutdown", "failed", "rejected");

  private final Map<String, String> names = new HashMap<>();
  private final Map<Field, String> fields = new TreeMap<>();
  private final List<String> underWay = new ArrayList<>();
  private final Set<String> repeating = new HashSet<>();
  private boolean stalled;

  /**
   * Identifies one field in the inspect output of an object.
   *
   * @param kind the kind of object, such as {@code service}
   * @param object the name of the object
   * @param path the path of the field, such as {@code Spec.Labels.tier}
   */
  record Field(String kind, String object, String path) implements Comparable<Field> {
    @Override
    public int compareTo(Field other) {
      return toString().compareTo(other.toString());
    }

    @Override
    public String toString() {
      return kind + " " + object + " " + path;
    }
  }

  Snapshot(Side side) {
    JsonNode tasks = side.get("/tasks");
    JsonNode services = side.get("/services");
    JsonNode networks = side.get("/networks");
    JsonNode secrets = side.get("/secrets");
    JsonNode configs = side.get("/configs");
    JsonNode node = side.get("/nodes").path(0);
    names.put(node.path("ID").asText(), "h1");
    networks.forEach(each -> names.put(each.path("Id").asText(), each.path("Name").asText()));
    for (JsonNode all : List.of(services, secrets, configs)) {
      all.forEach(each -> names.put(each.path("ID").asText(), each.at("/Spec/Name").asText()));
    }
    services.forEach(each -> add("service", name(each.path("ID")), "", each));
    secrets.forEach(each -> add("secret", name(each.path("ID")), "", each));
    configs.forEach(each -> add("config", name(each.path("ID")), "", each));
    for (JsonNode network : networks) {
      if (isUsersNetwork(network)) {
        add("network", name(network.path("Id")), "", network);
      }
    }
    add("node", "h1", "Spec", node.path("Spec"));
    add("swarm", "", "Spec", side.get("/swarm").path("Spec"));
    addTasks(side, tasks);
    for (JsonNode service : services) {
      noteRollOut(service, tasks);
      if (service.path("Spec").equals(service.path("PreviousSpec"))) {
        repeating.add(name(service.path("ID")).toLowerCase(Locale.ROOT));
      }
    }
  }

  /**
   * Returns whether a task has terminated or is still pending. Docker keeps such tasks of removed
   * jobs forever, so the comparison ignores them once their service is gone.
   */
  static boolean isInert(JsonNode task) {
    String state = task.at("/Status/State").asText();
    return ENDED.contains(state) || state.equals("pending");
  }

  static boolean isUsersNetwork(JsonNode network) {
    return network.path("Scope").asText().equals("swarm") && !network.path("Ingress").asBoolean();
  }

  /**
   * Adds to this snapshot the states of each service's tasks, and the spec and container of one
   * running task. Slot numbers are left out of the comparison, because a scale-down may keep any of
   * several equal tasks.
   */
  private void addTasks(Side side, JsonNode tasks) {
    Map<String, List<String>> states = new TreeMap<>();
    Map<String, JsonNode> running = new TreeMap<>();
    for (JsonNode task : tasks) {
      String service = name(task.path("ServiceID"));
      String state = task.at("/Status/State").asText();
      if (service.equals("<id>") && isInert(task)) {
        continue;
      }
      String desired = task.path("DesiredState").asText();
      boolean wanted = desired.equals("running") || desired.equals("complete");
      boolean waits = state.equals("pending") && task.at("/Status/Err").isTextual();
      boolean runs = state.equals("running") && desired.equals("running");
      if (!ENDED.contains(state) && !waits && !runs) {
        underWay.add("a task of " + service + ", " + state + " for " + desired);
      }
      if (wanted || !(ENDED.contains(state) || state.equals("pending"))) {
        states
            .computeIfAbsent(service, first -> new ArrayList<>())
            .add((state + " for " + desired + " " + task.at("/Status/Err").asText()).strip());
      }
      if (state.equals("running") && task.path("Slot").asInt() <= 1) {
        running.put(service, task);
      }
    }
    states.forEach((service, all) ->
        fields.put(
            new Field("tasks", service, "Status"), all.stream().sorted().toList().toString()));
    running.forEach((service, task) -> {
      String id = task.at("/Status/ContainerStatus/ContainerID").asText();
      JsonNode container = side.get("/containers/" + id + "/json");
      add("task", service, "Spec", task.path("Spec"));
      add("container", service, "Config", container.path("Config"));
      add("container", service, "HostConfig", container.path("HostConfig"));
    });
  }

  /**
   * Records whether a service has an update or rollback that is in progress or stalled. Jobs are
   * skipped, because they have no rolling updates. Their update status is misleading, because both
   * Docker and Swarm4J set it when a job is rolled back.
   */
  private void noteRollOut(JsonNode service, JsonNode tasks) {
    String state = service.at("/UpdateStatus/State").asText();
    JsonNode mode = service.at("/Spec/Mode");
    if (!(state.equals("updating") || state.equals("rollback_started"))
        || !(mode.has("Replicated") || mode.has("Global"))) {
      return;
    }
    boolean waits = false;
    for (JsonNode task : tasks) {
      waits |=
          task.path("ServiceID").equals(service.path("ID"))
              && task.at("/Status/State").asText().equals("pending");
    }
    stalled |= waits;
    if (!waits) {
      underWay.add("the roll-out of " + name(service.path("ID")));
    }
  }

  /** Returns whether the previous spec of a service equals its current spec. */
  boolean repeatsSpec(String service) {
    return repeating.contains(service.toLowerCase(Locale.ROOT));
  }

  /** Returns whether a roll-out is waiting for a task that cannot be scheduled. */
  boolean isStalled() {
    return stalled;
  }

  private String name(JsonNode id) {
    return names.getOrDefault(id.asText(), "<id>");
  }

  private void add(String kind, String object, String path, JsonNode value) {
    if (value.isObject()) {
      for (Map.Entry<String, JsonNode> each : value.properties()) {
        if (!VOLATILE.matcher(each.getKey()).matches()) {
          add(kind, object, (path.isEmpty() ? "" : path + ".") + each.getKey(), each.getValue());
        }
      }
    } else if (!text(value).isEmpty()) {
      fields.put(new Field(kind, object, path), normal(text(value)));
    } else if (path.contains("Labels.")) {
      fields.put(new Field(kind, object, path), "\"\"");
    }
  }

  /**
   * Returns a canonical text for a JSON value. Values that clients treat as absent, such as 0 and
   * false, become an empty string. Lists are sorted, so their order is ignored.
   */
  private String text(JsonNode value) {
    List<String> parts = new ArrayList<>();
    if (value.isObject()) {
      for (Map.Entry<String, JsonNode> each : value.properties()) {
        if (!text(each.getValue()).isEmpty()) {
          parts.add(each.getKey() + "=" + text(each.getValue()));
        }
      }
    } else if (value.isArray()) {
      value.forEach(each -> parts.add(text(each)));
    } else {
      String plain = value.isNumber() ? value.asText().replaceFirst("\\.0$", "") : value.asText();
      return NOTHING.contains(plain) ? "" : normal(plain).replaceFirst("^CAP_", "");
    }
    return parts.isEmpty() ? "" : parts.stream().sorted().toList().toString();
  }

  /**
   * Normalizes a text so that the outputs of two swarms can be compared. Ids are replaced by names.
   * Addresses and ports that the swarm chose are replaced by placeholders. Subnets in 10.77.0.0/16
   * are kept, because the commands that are run on both swarms specify them explicitly.
   */
  String normal(String text) {
    return ID.matcher(text)
        .replaceAll(id -> Matcher.quoteReplacement(names.getOrDefault(id.group(), "<id>")))
        .replaceAll("\\b10\\.(?!77\\.)\\d+\\.\\d+\\.\\d+(/\\d+)?", "<address>")
        .replaceAll("\\b(10\\.77\\.\\d+)\\.[1-9]\\d*/", "$1.<host>/")
        .replaceAll("\\b3[0-2]\\d{3}\\b", "<port>");
  }

  Map<Field, String> fields() {
    return fields;
  }

  /** Returns whether no task is changing its state and no roll-out is making progress. */
  boolean isSettled() {
    return underWay.isEmpty();
  }

  /** Describes the task changes and roll-outs that are still in progress. */
  String activity() {
    return underWay + " under way";
  }
}
