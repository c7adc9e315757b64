package io.swarm4j.examples.compare;

import io.swarm4j.examples.compare.Snapshot.Field;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Decides whether a difference between Docker and Swarm4J is one that {@code
 * docs/docker-compatibility.md} documents.
 */
final class Declared {
  private static final Pattern FIELD =
      Pattern.compile(
          "`((?:container|service|task|network|node|secret|config|swarm) [A-Z][\\w.-]*)`");

  private static final Pattern POLICY =
      Pattern.compile(
          "(Update|Rollback)(Config| order):|Parallelism:|On failure:|Monitoring Period:|Max failure");
  private static final String SUCCESS = "exit code 0";

  private final List<String> fields;

  /**
   * Extracts the names of the fields that may differ between Docker and Swarm4J, such as {@code
   * container Config.Hostname}, from the text of the manual page that documents the differences.
   */
  Declared(String page) {
    fields = FIELD.matcher(page).results().map(each -> each.group(1)).toList();
  }

  /**
   * Returns whether {@code docs/docker-compatibility.md} allows the field to have the value {@code
   * dockers} in Docker but {@code ours} in Swarm4J.
   */
  boolean covers(Field field, String dockers, String ours) {
    if (ours.startsWith(dockers + ", waits: ")) {
      return true;
    }
    String name = field.kind() + " " + field.path();
    if (name.equals("service UpdateStatus.Message")
        && ours.startsWith(dockers + ", but for ")
        && ours.contains("the image was not pulled")) {
      return true;
    }
    if (name.startsWith("service UpdateStatus.")) {
      // Tolerates the case that Docker reports an update status and Swarm4J reports none. The
      // comparison would still notice if Swarm4J had failed to replace tasks, because their specs
      // and containers would differ.
      return ours.isEmpty() && dockers.matches("(update )?completed|updating|update in progress");
    }
    if (name.equals("network IPAM.Config")) {
      boolean ownGateway = ours.contains("IPRange") || !ours.contains("Gateway");
      return ours.isEmpty() || (ownGateway && withoutGateway(dockers).equals(withoutGateway(ours)));
    }
    return fields.stream().anyMatch(each -> name.equals(each) || name.startsWith(each + "."));
  }

  /**
   * Returns whether Docker and Swarm4J may report these different values for a service that has no
   * tasks. The only such documented difference is that Swarm4J reports a completed update, while
   * Docker reports no update status.
   */
  boolean coversWithoutTasks(Field field, String dockers, String ours) {
    return field.path().startsWith("UpdateStatus.")
        && dockers.isEmpty()
        && ours.matches("(update )?completed");
  }

  private static String withoutGateway(String pools) {
    return pools.replaceAll("Gateway=[^,]*, ", "");
  }

  /**
   * Returns whether the step is a {@code docker} command that rolls a service back to a previous
   * spec which equals its current spec.
   */
  boolean undoesNothing(Step step, Snapshot before) {
    List<String> words = step.words();
    return (words.get(1).equals("rollback") || words.contains("--rollback"))
        && before.repeatsSpec(words.get(words.size() - 1));
  }

  /**
   * Returns whether a CLI command printed equivalent output against Docker and against Swarm4J. The
   * outputs are equivalent if they are equal, or differ only as the manual documents. Case is
   * ignored, because capitalization varies between Docker versions.
   */
  boolean agree(Step step, String dockers, String ours) {
    boolean bothRefuse = !dockers.endsWith(SUCCESS) && !ours.endsWith(SUCCESS);
    return dockers.equalsIgnoreCase(ours)
        || (bothRefuse && ours.contains("(expected: "))
        || ours.contains("Jobs may not have a rollback config")
        || ours.contains("ReplicatedJob.totalCompletions: '0'")
        || (step.words().contains("--pretty")
            && !ours.contains("UpdateConfig:")
            && withoutPolicies(dockers).equals(ours.lines().toList()));
  }

  private static List<String> withoutPolicies(String inspection) {
    return inspection.lines().filter(line -> !POLICY.matcher(line).lookingAt()).toList();
  }
}
