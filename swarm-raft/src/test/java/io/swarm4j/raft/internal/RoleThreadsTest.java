package io.swarm4j.raft.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.raft.internal.ratis.RoleThreads;
import java.nio.file.Path;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(90)
class RoleThreadsTest {
  @Test
  void aLeaderInOneJvmGetsNoSecondAppenderForAFollower(@TempDir Path directory) throws Exception {
    try (TestGroup group = new TestGroup(directory)) {
      group.found("a", "b");
      String leader = group.awaitLeader().id();
      RaftServer server = group.network.reach(leader, leader);
      RaftServer.Division member = server.getDivision(server.getGroupIds().iterator().next());
      RoleThreads threads = new RoleThreads(member);

      threads.startMissing();
      threads.startMissing();

      assertThat(Thread.getAllStackTraces().keySet())
          .filteredOn(thread -> member.getThreadGroup().equals(thread.getThreadGroup()))
          .extracting(Thread::getName)
          .isNotEmpty()
          .noneMatch(name -> name.contains("LogAppenderDaemon"));
    }
  }
}
