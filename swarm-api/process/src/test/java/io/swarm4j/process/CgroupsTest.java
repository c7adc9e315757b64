package io.swarm4j.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which values are written to which cgroup files, using ordinary directories in place of
 * control groups.
 */
class CgroupsTest {
  private static final ResourceRequirements LIMITS =
      new ResourceRequirements(Resources.of(1.5, 64L << 20), null, 100);

  private static final String PID = Long.toString(ProcessHandle.current().pid());

  @TempDir Path dir;
  private Path root;
  private Path self;

  @BeforeEach
  void layOut() throws Exception {
    root = Files.createDirectory(dir.resolve("cgroup"));
    self = dir.resolve("self");
  }

  @Test
  void secondVersionHasOneFolderForAllLimits() throws Exception {
    Path own = Files.createDirectories(root.resolve("user/me"));
    Files.writeString(root.resolve("cgroup.controllers"), "cpu memory pids");
    Files.writeString(own.resolve("cgroup.subtree_control"), "cpu memory pids");
    Files.writeString(self, "0::/user/me\n");

    Cgroups cgroups = Cgroups.detect(root, self);
    TaskCgroup group = cgroups.create("task", LIMITS).orElseThrow();

    assertThat(cgroups.version()).isEqualTo(Cgroups.Version.V2);
    assertThat(cgroups.canEnforce(LIMITS)).isTrue();
    assertThat(group.folders()).containsExactly(own.resolve("task"));
    assertThat(own.resolve("task/memory.max")).hasContent(Long.toString(64L << 20));
    assertThat(own.resolve("task/cpu.max")).hasContent("150000 100000");
    assertThat(own.resolve("task/pids.max")).hasContent("100");
    assertThat(group.ranOutOfMemory()).isFalse();
    Files.writeString(own.resolve("task/memory.events"), "oom 2\noom_kill 1\n");
    assertThat(group.ranOutOfMemory()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({", 0, 67108864", "0, 0, 67108864", "1024, 1024, 67109888", "-1, max, -1"})
  void swapSpaceIsInAdditionToTheMemoryLimit(Long swap, String second, String first)
      throws Exception {
    Path old = Files.createDirectories(root.resolve("memory/task"));
    Files.createFile(old.resolve("memory.memsw.limit_in_bytes"));
    Files.createFile(old.resolve("memory.swappiness"));
    Files.writeString(self, "4:memory:/\n");
    assertThat(Cgroups.detect(root, self).create("task", LIMITS.withSwap(swap, 7))).isPresent();

    Path unified = Files.createDirectories(root.resolve("me/task"));
    Files.createFile(unified.resolve("memory.swap.max"));
    Files.writeString(root.resolve("cgroup.controllers"), "cpu memory pids");
    Files.writeString(root.resolve("me/cgroup.subtree_control"), "cpu memory pids");
    Files.writeString(self, "0::/me\n");
    assertThat(Cgroups.detect(root, self).create("task", LIMITS.withSwap(swap, 7))).isPresent();

    assertThat(old.resolve("memory.memsw.limit_in_bytes")).hasContent(first);
    assertThat(old.resolve("memory.swappiness")).hasContent("7");
    assertThat(unified.resolve("memory.swap.max")).hasContent(second);
    assertThat(unified.resolve("memory.swappiness")).doesNotExist();
  }

  /** Creates a fake cgroup v2 group that contains this JVM and the given other processes. */
  private Path occupied(String name, String others) throws Exception {
    Path own = Files.createDirectories(root.resolve(name));
    Files.writeString(root.resolve("cgroup.controllers"), "cpu memory pids");
    Files.writeString(own.resolve("cgroup.type"), "domain");
    Files.writeString(own.resolve("cgroup.subtree_control"), "");
    Files.writeString(own.resolve("cgroup.procs"), PID + "\n" + others);
    Files.writeString(self, "0::/" + name + "\n");
    return own;
  }

  @Test
  void inTheSecondVersionThisJvmMovesBesideItsTasksOnce() throws Exception {
    Path own = occupied("mine", "");

    Cgroups first = Cgroups.detect(root, self);
    Files.writeString(self, "0::/mine/swarm4j-node\n");
    Cgroups second = Cgroups.detect(root, self);

    assertThat(own.resolve("swarm4j-node/cgroup.procs")).hasContent(PID);
    assertThat(first.create("a", LIMITS).orElseThrow().folders()).containsExactly(own.resolve("a"));
    assertThat(second.create("b", LIMITS).orElseThrow().folders())
        .containsExactly(own.resolve("b"));
  }

  @ParameterizedTest
  @CsvSource({"shared-with-a-shell, 1", "app.service, ''", "session-1.scope, ''"})
  void aGroupOfOthersIsLeftAsItIs(String name, String others) throws Exception {
    Path own = occupied(name, others);

    Cgroups cgroups = Cgroups.detect(root, self);

    assertThat(cgroups.version()).isEqualTo(Cgroups.Version.NONE);
    assertThat(cgroups.create("task", LIMITS)).isEmpty();
    assertThat(own.resolve("cgroup.subtree_control")).isEmptyFile();
    assertThat(own.resolve("swarm4j-node")).doesNotExist();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aUnitOfSystemdEnforcesLimitsIfItsGroupIsDelegated() throws Exception {
    Files.setAttribute(occupied("app.service", ""), "user:delegate", new byte[] {'1'});

    assertThat(Cgroups.detect(root, self).canEnforce(LIMITS)).isTrue();
  }

  @Test
  void firstVersionHasOneFolderPerController() throws Exception {
    Path memory = Files.createDirectories(root.resolve("memory/me"));
    Path cpu = Files.createDirectories(root.resolve("cpu"));
    Files.writeString(self, "3:memory:/me\n2:cpu,cpuacct:/not/visible/here\n1:name=systemd:/\n");

    Cgroups cgroups = Cgroups.detect(root, self);
    TaskCgroup group = cgroups.create("task", LIMITS).orElseThrow();

    assertThat(cgroups.version()).isEqualTo(Cgroups.Version.V1);
    assertThat(cgroups.canEnforce(LIMITS)).as("there is no controller of processes").isFalse();
    assertThat(group.folders()).containsExactly(memory.resolve("task"), cpu.resolve("task"));
    assertThat(memory.resolve("task/memory.limit_in_bytes")).hasContent(Long.toString(64L << 20));
    assertThat(cpu.resolve("task/cpu.cfs_quota_us")).hasContent("150000");
    Files.writeString(
        memory.resolve("task/memory.oom_control"), "oom_kill_disable 0\nunder_oom 0\noom_kill 0\n");
    assertThat(group.ranOutOfMemory()).isFalse();
  }

  @Test
  void taskWithoutLimitsGetsNoGroup() throws Exception {
    Files.createDirectories(root.resolve("memory"));
    Files.writeString(self, "3:memory:/\n");

    assertThat(Cgroups.detect(root, self).create("task", ResourceRequirements.NONE)).isEmpty();
  }

  @Test
  void machineWithoutControlGroupsEnforcesNothing() throws Exception {
    Cgroups cgroups = Cgroups.detect(root, dir.resolve("absent"));

    assertThat(cgroups.version()).isEqualTo(Cgroups.Version.NONE);
    assertThat(cgroups.canEnforce(LIMITS)).isFalse();
    assertThat(cgroups.canEnforce(ResourceRequirements.NONE)).isTrue();
    assertThat(cgroups.create("task", LIMITS)).isEmpty();
  }
}
