package io.swarm4j.sim;

import static io.swarm4j.testing.PlantedDefect.named;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.DefectsContract;
import io.swarm4j.testing.PlantedDefect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Shows that the checkers of {@link ConfirmedRowsTest} find defects in the code of local volumes.
 */
class VolumeDefectsTest extends DefectsContract {
  private static final String CONDITIONS = "volume.internal.StartConditions";
  private static final String RECOVERY = "volume.internal.VolumeRecovery";

  private static final List<PlantedDefect> DEFECTS =
      List.of(
          named("a task starts on a missing volume (169337154)", 1)
              .edit(
                  "agent.VolumeGate",
                  "if (needs.required() && (missing || ledger().isReplacedFor(volume, slot())))",
                  "if (false)"),
          named("a task starts apart from one of its volumes (169337154)", 4)
              .edit(CONDITIONS, "hold = hold(state, task, name);", ""),
          named("a restore ignores what nodes remember (169337154)", 1)
              .edit(RECOVERY, "if (gap.contains(manifest.revision()))", "if (false)"),
          named("a new service writes beside a removed one (169337154)", 1)
              .edit(
                  CONDITIONS,
                  ": hasLeft(state, other, name)",
                  ": job && hasLeft(state, other, name)"),
          named("a task writes beside its slot's former task (d3710caf4)", 8)
              .edit(CONDITIONS, "? !overlaps && succeeds(task, other)", "? false"),
          named("a writer that the leader does not know is killed (eb0f7d099)", 1)
              .edit("agent.Agent", "run.graceWithin(MAX_WAIT_FOR_WRITER)", "Duration.ZERO"),
          named("a service resumes in an outdated slot (884ede4a5)", 28)
              .edit("volume.internal.LastSlots", ": List.copyOf(stop.slots())", ": List.of()"),
          named("a job writes beside a stopping service (884ede4a5)", 21)
              .edit(
                  CONDITIONS,
                  "(job || !hasRunOn(state, task, name))",
                  "!hasRunOn(state, task, name)"),
          named("a start without data is not recorded (38e22aa7c)", 38)
              .edit("orchestrator.VolumeKeeper", "&& !isSuperseded(tx, task, started)", ""),
          named("a task gets a home before the nodes report after a restore (dc1e3b5ed)", 1785)
              .edit(RECOVERY, "DataPolicies.isRequired(state, task) ||", "")
              .edit(
                  CONDITIONS,
                  "name -> hold(state, task, name) != null",
                  "name -> SlotData.of(state, name, true).obstacle(state, task.nodeId()) != null"),
          named("a late report moves a recovered claim back (dc1e3b5ed)", 897)
              .edit(
                  "volume.internal.VolumeClaims",
                  "task.state().isTerminal() || (!atHome",
                  "(!atHome"));

  private static final List<PlantedDefect> IN_OUTAGES =
      List.of(
          named("a scale-down keeps a stopgap instead of the data (169337154)", 1)
              .edit("volume.internal.StopgapSlots", "stopgaps.add(number);", ""),
          named("a stopgap is removed although it has the only data (9a8ac5447)", 2)
              .edit(
                  "volume.internal.StopgapSlots",
                  "if (service != null && !stopgaps.isEmpty())",
                  "if (false)"),
          named("a former stopgap hides the next one (522c16f37)", 4)
              .edit(
                  "volume.internal.StopgapSlots",
                  "= of(tx, service.id());",
                  "= new TreeSet<>(RECORDS.get(tx, service.id(), List.of()));"),
          named("a slot with a leftover copy is no stopgap (cea07f736)", 3)
              .edit(
                  "volume.internal.StopgapSlots",
                  "|| waitingData.isBefore(born(tx, service, slot))",
                  ""),
          named("a node does not know its claimed volumes (169337154)", 1)
              .edit(
                  "agent.internal.RecordedVolumes", "? entry != null && entry.claimed()", "? false"));

  private static final List<PlantedDefect> IN_RESTORES =
      List.of(
          named("a restore does not wait for a node that was down at the backup (0f4e163f5)", 85)
              .edit(RECOVERY, "? formerlyDown : awaited", "? awaited : awaited"),
          named("a withdrawn task starts again beside its container (41558d410)", 808)
              .edit("agent.Agent", "run == null && withdrawnWriters.contains(task.id())", "false"),
          named("the copy of a service that a restore has lost gets no notice (67a26ce24)", 1985)
              .edit("volume.internal.UnusedCopies", "|| standsInFor(state, copy, other)", ""),
          named("a second restore takes a newer copy for a diverged one (2dd226b25)", 1880)
              .edit(RECOVERY, "facts -> facts.withRecovered(0)", "facts -> facts"),
          named("the late report of a task's end removes a doubt (2dd226b25)", 825)
              .edit(
                  "volume.internal.VolumeClaims",
                  "task.state().isTerminal() ||",
                  "(!atHome && task.state().isTerminal()) ||"));

  private static final List<PlantedDefect> WITH_LATE_NODES =
      List.of(
          named("only one of two diverged copies is doubted (567f7fb7a)", 68)
              .edit(RECOVERY, "diverged.add(slot);", ""),
          named("giving up one diverged copy gives up the other (2dd226b25)", 68)
              .edit("volume.internal.VolumeCatalog", "DivergedCopies.passOn(tx, volume);", ""),
          named("another slot removes the doubt about a diverged copy (2dd226b25)", 445)
              .edit("volume.internal.VolumeClaims", ".withDoubts(former.divergences())", ""),
          named("a copy that a late node reported counts as released (2dd226b25)", 4506)
              .edit(RECOVERY, "lost -> lost.contains(since)", "lost -> false"),
          named("a node notes a new volume only a minute later (ac5af076f)", 15317)
              .edit("agent.VolumeInventory", "|| startedOn.contains(volume)", ""));

  private static final List<PlantedDefect> BESIDE_JOBS =
      List.of(
          named("a job's claim hides that a service has left a copy (2dd226b25)", 2471)
              .edit(RECOVERY, "entry.facts().useBy(claim) != null", "false"));

  /** Runs {@link DatabaseOperations} without and with the database's neighbors. */
  public static final class Rows implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      List<String> violations = new ArrayList<>();
      for (boolean withNeighbors : List.of(false, true)) {
        try (DatabaseOperations operations = new DatabaseOperations(seed, 1, withNeighbors)) {
          try {
            operations.run();
          } catch (InvariantViolation violation) {
            violations.add(violation.toString());
          }
          operations.rows.flaws.forEach((flaw, what) -> violations.add(flaw + ": " + what));
        }
      }
      return violations;
    }
  }

  /** Runs {@link DatabaseOperations} with frequent restores and releases. */
  public static final class Restores implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return flawsOf(RowsMode.RESTORES, seed);
    }
  }

  /** Runs {@link RowsMode#RESTORES_WITH_NEIGHBORS}. */
  public static final class RestoresWithNeighbors implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return flawsOf(RowsMode.RESTORES_WITH_NEIGHBORS, seed);
    }
  }

  /** Runs {@link RowsMode#LATE_NODES}. */
  public static final class RestoresWithLateNodes implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) {
      return flawsOf(RowsMode.LATE_NODES, seed);
    }
  }

  private static List<String> flawsOf(RowsMode mode, int seed) {
    try (DatabaseOperations operations = mode.open(seed, 1)) {
      operations.run();
      return operations.rows.flaws.entrySet().stream().map(Object::toString).toList();
    }
  }


  @Override
  protected List<Findings> expected() {
    return List.of(
        new Findings(new Rows(), DEFECTS),
        new Findings(new Restores(), IN_RESTORES),
        new Findings(new RestoresWithNeighbors(), BESIDE_JOBS),
        new Findings(new RestoresWithLateNodes(), WITH_LATE_NODES));
  }
}
