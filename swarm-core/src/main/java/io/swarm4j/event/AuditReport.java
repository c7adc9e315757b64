package io.swarm4j.event;

import io.swarm4j.model.NodeId;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The combined audit trails of all managers. Each manager records only the requests that were made
 * through it.
 *
 * @param parts the audit trail of each manager that responded
 * @param missing the managers that did not respond
 */
public record AuditReport(List<Part> parts, List<Missing> missing) {
  public AuditReport {
    parts = List.copyOf(parts);
    missing = List.copyOf(missing);
  }

  /** Returns the events of all managers that responded, oldest first. */
  public List<AuditEvent> events() {
    return parts.stream()
        .flatMap(part -> part.events().stream())
        .sorted(Comparator.comparing(AuditEvent::at))
        .toList();
  }

  /** Returns whether every manager responded, so that no manager's events are missing. */
  public boolean isComplete() {
    return missing.isEmpty();
  }

  /**
   * Returns a warning that names the managers that did not respond, or an empty string if the
   * report is complete.
   */
  public String warning() {
    return isComplete()
        ? ""
        : "warning: incomplete audit trail: "
            + missing.stream().map(Missing::text).collect(Collectors.joining(", "));
  }

  /**
   * The audit trail of one manager.
   *
   * @param manager the host name of the manager, or the name of the swarm if its managers are
   *     embedded in one application
   * @param since the time from which the trail is complete. Before that time the manager was not
   *     running, or its events have been evicted
   * @param events the recorded events, oldest first
   */
  public record Part(String manager, Instant since, List<AuditEvent> events) {
    public Part {
      events = List.copyOf(events);
    }
  }

  /**
   * A manager whose audit trail is missing from the report.
   *
   * @param node the id of the manager
   * @param hostname the host name of the manager
   * @param why the reason why the manager did not respond
   */
  public record Missing(NodeId node, String hostname, String why) {
    private String text() {
      return "manager " + hostname + " (" + node + "): " + why;
    }
  }
}
