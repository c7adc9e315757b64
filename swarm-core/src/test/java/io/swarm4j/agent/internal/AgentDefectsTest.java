package io.swarm4j.agent.internal;

import static io.swarm4j.testing.PlantedDefect.named;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.DefectsContract;
import io.swarm4j.testing.PlantedDefect;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Shows that ordinary tests guard the fixes that protect volumes outside the simulator, which has
 * neither processes nor the transport's search for a leader.
 */
@EnabledOnOs(OS.LINUX)
class AgentDefectsTest extends DefectsContract {
  private static Findings of(String type, String method, PlantedDefect defect) {
    return new Findings(
        DefectSearch.test("io.swarm4j.agent.internal." + type, method), List.of(defect));
  }

  @Override
  protected List<Findings> expected() {
    return List.of(
        of(
            "BusyLeaderTest",
            "aNodeWithLocalDataSearchesForTheLeaderIfTheSwarmHasAFailoverTime",
            named("a node with a volume waits for a silent manager (eb0f7d099)", 1)
                .edit(
                    "agent.internal.ManagerConnection",
                    "&& listener.keepsLocalData()",
                    "&& false")),
        of(
            "MountedSharesTest",
            "folderCountsAsLocalIfTheMountsCannotBeRead",
            named("a volume gets no home if the mounts are unreadable (74d4f735e)", 1)
                .edit(
                    "agent.internal.MountedShares",
                    "return !SHARED_TYPE.matcher(type).matches()",
                    "return !type.isEmpty() && !SHARED_TYPE.matcher(type).matches()")),
        of(
            "GuardBesideHangingProcessTest",
            "taskIsKilledAlthoughTheEnvironmentOfAnotherProcessCannotBeRead",
            named("a hanging process keeps a guard from killing a writer (da2c1af4b)", 1)
                .edit(
                    "agent.internal.GuardProcess",
                    "\"$file\") all= kill_families $(grep",
                    "\"$file\"; grep")));
  }
}
