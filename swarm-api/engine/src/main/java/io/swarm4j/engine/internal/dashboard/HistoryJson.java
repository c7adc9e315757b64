package io.swarm4j.engine.internal.dashboard;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.HistoryEntry;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceId;
import io.swarm4j.model.TaskId;
import io.swarm4j.model.TaskState;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Selects the history entries that the dashboard shows, and converts them to JSON. */
final class HistoryJson {
  private static final int MAX_SINGLE = 3;

  /**
   * The task states that appear in the swarm-wide event list. Transitions to other states appear
   * only in the history of the individual task.
   */
  private static final Set<String> NOTABLE_TASK_STATES =
      Set.copyOf(
          EnumSet.of(
                  TaskState.RUNNING,
                  TaskState.COMPLETE,
                  TaskState.FAILED,
                  TaskState.REJECTED,
                  TaskState.ORPHANED)
              .stream()
              .map(TaskState::name)
              .toList());

  private HistoryJson() {}

  static ObjectNode entry(HistoryEntry entry) {
    return Json.object()
        .put("at", Json.time(entry.at()))
        .put("revision", entry.revision())
        .put("kind", kind(entry))
        .put("id", entry.id().toString())
        .put("name", entry.name())
        .put("text", entry.text())
        .put("cause", entry.cause())
        .put("actor", entry.actor());
  }

  private static String kind(HistoryEntry entry) {
    return entry.id() instanceof TaskId
        ? "task"
        : entry.id() instanceof ServiceId
            ? "service"
            : entry.id() instanceof NodeId ? "node" : "volume";
  }

  /**
   * Returns whether a history entry belongs in the swarm-wide event list. An entry about a task
   * belongs there if the task started running, completed, failed, was rejected, was orphaned or
   * lost its node. Any other entry belongs there if {@link #isMark} returns true for it.
   */
  static boolean isNotable(HistoryEntry entry) {
    return entry.id() instanceof TaskId
        ? entry.changes().stream()
            .anyMatch(change ->
                change.path().equals("state")
                    ? NOTABLE_TASK_STATES.contains(change.after())
                    : change.path().equals("node") && change.after() == null)
        : isMark(entry);
  }

  /**
   * Returns whether the entry gets a marker on the dashboard's timeline. All service entries do,
   * and so do node entries other than updates that list no changed field.
   */
  static boolean isMark(HistoryEntry entry) {
    return entry.id() instanceof ServiceId
        || (entry.id() instanceof NodeId
            && (entry.kind() != HistoryEntry.Kind.CHANGED || !entry.changes().isEmpty()));
  }

  /**
   * Returns the newest entries of the swarm-wide event list as JSON, newest first. If one commit
   * made the same change to more than {@link #MAX_SINGLE} tasks of a service, their entries are
   * merged into one entry with a count.
   */
  static List<ObjectNode> newest(List<HistoryEntry> entries, int most) {
    List<ObjectNode> list = new ArrayList<>();
    int next = entries.size() - 1;
    while (next >= 0 && list.size() < most) {
      long revision = entries.get(next).revision();
      Map<String, List<HistoryEntry>> alike = new LinkedHashMap<>();
      for (; next >= 0 && entries.get(next).revision() == revision; next--) {
        HistoryEntry entry = entries.get(next);
        if (isNotable(entry)) {
          alike.computeIfAbsent(groupingKey(entry), _ -> new ArrayList<>()).add(entry);
        }
      }
      for (List<HistoryEntry> same : alike.values()) {
        if (same.size() > MAX_SINGLE) {
          list.add(entry(same.getFirst()).put("count", same.size()));
        } else {
          same.forEach(each -> list.add(entry(each)));
        }
      }
    }
    return list.size() > most ? list.subList(0, most) : list;
  }

  private static String groupingKey(HistoryEntry entry) {
    return service(entry) + "\n" + entry.text() + "\n" + entry.cause();
  }

  private static String service(HistoryEntry entry) {
    return entry.id() instanceof TaskId
        ? entry.name().substring(0, entry.name().lastIndexOf('.') + 1)
        : entry.name();
  }
}
