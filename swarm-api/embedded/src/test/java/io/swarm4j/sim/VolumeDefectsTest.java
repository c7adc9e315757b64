package io.swarm4j.sim;

import static io.swarm4j.testing.PlantedDefect.named;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.DefectsContract;
import io.swarm4j.testing.PlantedDefect;
import java.nio.file.Path;
import java.util.List;

/** Shows that the modes of {@link ConfirmedRowsTest} find defects in the code of local volumes. */
class VolumeDefectsTest extends DefectsContract {

  private static final List<PlantedDefect> IN_OPERATIONS =
      List.of(
          named("a task starts on a missing volume", 1)
              .edit("agent.internal.VolumeGate", "located.get(name) == Location.ABSENT", "false"),
          named("a new slot ignores the record of its volume", 2)
              .edit(
                  "volume.internal.HomeSearch",
                  "own == null ? VolumeClaims.current(state, name) : List.of(own)",
                  "own == null ? List.of() : List.of(own)"),
          named("prefers makes a cache of another service's data", 13)
              .edit(
                  "volume.internal.DataPolicies",
                  "return !isRequired(state, name.service()) &&",
                  "return !isRequired(state, name.service()) || !isRequired(state, name.service()) &&"),
          named("the folder of a server is not recorded", 19)
              .edit(
                  "volume.internal.ServerClaims",
                  "} else if (!data.shared()) {",
                  "} else if (false) {"),
          named("a rejoined machine does not take its records over", 2)
              .edit(
                  "volume.internal.UnrecordedVolumes",
                  "successors.size() == 1 && isAbandoned(tx, volume)",
                  "false"),
          named("a node takes a returned copy for a new volume", 44)
              .edit("agent.internal.VolumeGate", "located.get(name) == Location.LOCAL", "false"),
          named("a rejoined machine gets a second record of a name", 38)
              .edit(
                  "volume.internal.UnrecordedVolumes",
                  "return isAbandoned(state, copy)",
                  "return false"),
          named("a restore hides the volume of a prepared task", 91000356)
              .edit(
                  "volume.internal.UnrecordedVolumes",
                  "lost.unconfirmed() || lost.unreported().contains(node)",
                  "false"),
          named("a remedy omits that the volume must be unused", 6)
              .edit("agent.internal.DataRemedies", "stop the tasks that use it and then", ""));

  private static final List<PlantedDefect> IN_SERVERS =
      List.of(
          named("a server starts beside its rival", 2)
              .edit(
                  "orchestrator.internal.ServerGate",
                  "boolean granted = rival == null &&",
                  "boolean granted ="),
          named("a server's claim ends when its node is down", 18)
              .edit(
                  "volume.internal.ServerClaims",
                  "|| !Sites.shareAll(state, node, other.node)",
                  ""),
          named("servers on a share count as apart", 13)
              .edit(
                  "volume.internal.ServerClaims",
                  "String site = data.shared() ? \"\" :",
                  "String site ="),
          named("a server on a share ignores a node that is silent after a restore", 24)
              .edit(
                  "orchestrator.internal.ServerGate", "claim.unreportedNode(tx) != null", "false"),
          named("a withdrawn writer is killed", 15)
              .edit(
                  "agent.internal.Agent", "run.graceWithin(MAX_WAIT_FOR_WRITER)", "Duration.ZERO"),
          named("the doctor overlooks a waiting replica", 16)
              .edit(
                  "volume.internal.VolumeFindings",
                  "case Reason.AwaitingStorage _ -> ServerClaims.of(state, task.id()) != null;",
                  ""));

  private static final List<PlantedDefect> IN_OUTAGES =
      List.of(
          named("a released copy is used without accept", 8)
              .edit(
                  "volume.internal.HomeSearch",
                  "if (former.isEmpty() && reserved",
                  "former.clear(); if (former.isEmpty() && reserved")
              .edit("agent.internal.VolumeGate", "located.get(name) == Location.LOCAL", "false"),
          named("a service resumes in an outdated slot", 215)
              .edit("volume.internal.LastSlots", ": List.copyOf(stop.slots())", ": List.of()"),
          named("a service resumes in a slot that is being removed", 91000052)
              .edit(
                  "volume.internal.LastSlots",
                  "tx.slotsOf(service.id()).stream().allMatch(FIRST::equals)",
                  "slots.last() == 1"),
          named("a scale-down keeps the youngest data", 20)
              .edit(
                  "orchestrator.internal.ReplicatedServices",
                  "used.sort(Comparator.comparing(slot -> slot.dataSince));",
                  ""),
          named("the doctor overlooks a missing volume", 4)
              .edit("volume.internal.VolumeFindings", "case Reason.AwaitingVolume _ -> true;", ""),
          named("a task waits for a volume that has returned", 2)
              .edit("agent.internal.VolumeGate", "overdue |= asking; checkAfresh();", "check();")
              .edit(
                  "agent.internal.VolumeGate",
                  "located = Map.of(); // A volume may",
                  "// A volume may"));

  private static final List<PlantedDefect> IN_RESTORES =
      List.of(
          named("a task starts before a restore is confirmed", 2)
              .edit("volume.internal.HomeSearch", "LostRevisions.of(state).unconfirmed()", "false")
              .edit("orchestrator.internal.ServerGate", "&& !unconfirmed", ""),
          named("the check of a restore omits further copies", 7)
              .edit(
                  "volume.internal.VolumeFindings",
                  "other -> !Sites.shareAll(state, other.home(), copy.home())",
                  "other -> false"),
          named("the check of a restore omits silent nodes", 13)
              .edit(
                  "volume.internal.VolumeFindings",
                  "node.status().state() != Node.NodeState.READY || lost.unreported().contains(node.id())",
                  "false"),
          named("the check of a restore omits folders", 17)
              .edit(
                  "volume.internal.VolumeFindings",
                  "if (EngineVolumeNames.isFolder(copy.name()))",
                  "if (false)"));

  /** Runs {@link RowsMode#OPERATIONS}. */
  public static final class Operations implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return RowsMode.OPERATIONS.run(seed, 1).flaws();
    }
  }

  /** Runs {@link RowsMode#SERVERS}. */
  public static final class Servers implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return RowsMode.SERVERS.run(seed, 1).flaws();
    }
  }

  /** Runs {@link RowsMode#OUTAGES}. */
  public static final class Outages implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return RowsMode.OUTAGES.run(seed, 1).flaws();
    }
  }

  /** Runs {@link RowsMode#RESTORES}. */
  public static final class Restores implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return RowsMode.RESTORES.run(seed, 1).flaws();
    }
  }

  @Override
  protected List<Findings> expected() {
    return List.of(
        new Findings(new Operations(), IN_OPERATIONS),
        new Findings(new Servers(), IN_SERVERS),
        new Findings(new Outages(), IN_OUTAGES),
        new Findings(new Restores(), IN_RESTORES));
  }
}
