package io.swarm4j.raft.internal;

import io.swarm4j.time.RealTime;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an embedded swarm of three managers whose first start was interrupted. */
@Tag("slow")
class JvmRaftLogsTest {
  private static final List<String> ALL = List.of("m1", "m2", "m3");

  @TempDir Path directory;
  private List<TestRaftMember> managers = List.of();

  private void describe(List<String> names) {
    managers =
        new JvmRaftLogs()
            .of(directory, names, new RealTime()).stream().map(TestRaftMember::new).toList();
  }

  private void startFirst(int count) {
    describe(ALL);
    managers.subList(0, count).forEach(TestRaftMember::open);
  }

  private void awaitGroup(int count) throws Exception {
    for (TestRaftMember manager : managers.subList(0, count)) {
      manager.await("the first entry", copy -> copy.newestTerm() > 0);
    }
  }

  @AfterEach
  void stop() {
    TestGroup.closeTogether(managers);
  }

  @Test
  void managersThatNeverBeganDoSoAtTheNextStart() throws Exception {
    startFirst(1);
    stop();

    startFirst(3);
    awaitGroup(3);
  }

  @Test
  void managersThatNeverBeganAreNotMissed() throws Exception {
    startFirst(1);
    stop();

    describe(List.of("m1"));
    managers.get(0).open();
    awaitGroup(1);
  }

  @Test
  void keysOfAManagerThatNeverBeganAreNotInTheWayOfOthers() throws Exception {
    startFirst(2);
    awaitGroup(2);
    stop();

    describe(List.of("m2", "m3"));
    managers.forEach(TestRaftMember::open);
    awaitGroup(2);
  }
}
