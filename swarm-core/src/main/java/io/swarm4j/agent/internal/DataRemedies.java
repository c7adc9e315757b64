package io.swarm4j.agent.internal;

import io.swarm4j.model.Constraint;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Volume;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Words the reasons why a task waits for its data, and the commands that end each wait. */
public final class DataRemedies {
  private static final int MAX_NODES = 10;

  private DataRemedies() {}

  public static String where(Volume copy) {
    return where(List.of(copy));
  }

  /** Names the nodes of one or more copies of a volume. */
  public static String where(List<Volume> copies) {
    return where(copies, "");
  }

  /** Names the nodes of a volume's copies, and the slot that needs it unless that name is empty. */
  public static String where(List<Volume> copies, String slot) {
    return noun(copies.getFirst().name())
        + (slot.isEmpty() ? "" : " of " + slot)
        + (copies.size() == 1 ? " is on node " : " is on the nodes ")
        + copies.stream()
            .map(Volume::hostname)
            .sorted()
            .limit(MAX_NODES)
            .collect(Collectors.joining(", "));
  }

  /** Returns a name together with the word "volume" or "folder". */
  public static String noun(String name) {
    return (EngineVolumeNames.isFolder(name) ? "folder " : "volume ") + name;
  }

  /** Names the constraints of a spec that exclude a node. */
  public static String excludedBy(ServiceSpec spec, @Nullable Node node) {
    List<Constraint> failed =
        spec.task().placement().constraints().stream()
            .filter(each -> node == null || !each.matches(node))
            .toList();
    return failed.isEmpty()
        ? "belongs to a pool that service " + spec.name() + " does not ask for"
        : "does not satisfy " + constraints(spec, failed);
  }

  public static String constraints(ServiceSpec spec, List<Constraint> constraints) {
    return constraints.stream()
        .map(Constraint::toString)
        .collect(Collectors.joining(", ", "the constraint ", " of service " + spec.name()));
  }

  public static String choose(Volume copy) {
    return choose(copy.scope(), copy.name());
  }

  public static String choose(String scope, String volume) {
    return "choose a node's copy with " + command("accept", scope, volume + " NODE");
  }

  /** Returns the advice for data that is on a node which cannot take the task. */
  public static String move(Volume copy) {
    return copy.claims().isEmpty() || EngineVolumeNames.isFolder(copy.name())
        ? withoutNode(copy)
        : "move the volume with "
            + command("move", copy.scope(), copy.qualifiedName() + " NODE")
            + ", or "
            + withoutNode(copy);
  }

  /** Returns the advice that needs no help from the node that has the data. */
  public static String withoutNode(Volume copy) {
    String copying = "copy the data to another node and ";
    if (copy.claims().isEmpty()) {
      // A volume without a record can be neither released nor named together with its node.
      return copying + choose(copy);
    }
    return "stop the tasks that use it and then "
        + (EngineVolumeNames.isFolder(copy.name())
            ? copying + "run " + command("accept", copy.scope(), copy.qualifiedName() + " NODE")
            : "restore an archive with swarm4j volume restore --node")
        + ", or "
        + release(copy.scope(), copy.qualifiedName());
  }

  /**
   * Returns the advice for data on a removed node. A node that joins does not report its folders.
   */
  public static String rejoin(Volume copy) {
    String join = "join that machine again under the name " + copy.hostname();
    return EngineVolumeNames.isFolder(copy.name())
        ? join
            + " and run "
            + command("accept", copy.scope(), copy.qualifiedName() + " " + copy.hostname())
        : join;
  }

  public static String replaced(Volume copy) {
    return where(copy) + ", which a new node of that name has replaced";
  }

  /** Returns the advice for a record whose node a new node with the same host name has replaced. */
  public static String takeOver(Volume copy, NodeId successor) {
    return "if the new node has the data, run "
        + command("accept", copy.scope(), copy.qualifiedName() + " " + successor)
        + ", or else "
        + release(copy.scope(), copy.qualifiedName());
  }

  public static String formerCopy(String volume, String hostname) {
    return "node " + hostname + " has a former or released copy of volume " + volume;
  }

  public static String acceptOrDelete(String scope, String volume, String hostname) {
    return "use it with "
        + command("accept", scope, volume + " " + hostname)
        + ", or delete it with docker volume rm on that node";
  }

  /** Describes a recorded volume that its node lacks, with the remedies. */
  public static String missing(String scope, String volume, String hostname) {
    return noun(volume)
        + " is missing on node "
        + hostname
        + "; bring its disk or its engine back, or "
        + release(scope, volume + "@" + hostname)
        + "; to restore the files, scale the service to 0 first";
  }

  /** Describes a volume that another node has found on shared storage, with the remedies. */
  public static String unshared(String scope, String volume, String hostname) {
    return "volume "
        + volume
        + " was last on shared storage, which node "
        + hostname
        + " lacks; create that volume there, or "
        + release(scope, volume);
  }

  public static String restored(String volume) {
    return "the swarm was restored, and another node may have a newer copy of " + noun(volume);
  }

  public static String confirm(String scope) {
    return (scope.isEmpty() ? "run" : "have the operator run")
        + " swarm4j volume confirm-restore or volumes().confirmRestore()";
  }

  private static String release(String scope, String volume) {
    return "release the volume with "
        + (scope.isEmpty() ? command("release", scope, volume) : "docker volume rm " + volume)
        + " or volumes().release to start without the data";
  }

  private static String command(String name, String scope, String arguments) {
    return (scope.isEmpty()
            ? "swarm4j volume " + name
            : "the operator's command swarm4j volume " + name + " --scope " + scope)
        + " "
        + arguments;
  }
}
