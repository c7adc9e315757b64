package io.swarm4j.docker.internal.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.agent.Container.Usage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading a container's usage from the files of cgroup v1 and v2. */
class ContainerMeterTest {
  @TempDir Path root;

  private void file(String path, String text) throws IOException {
    Files.createDirectories(root.resolve(path).getParent());
    Files.writeString(root.resolve(path), text);
  }

  private void unified() throws IOException {
    String group = "sys/fs/cgroup/system.slice/docker-abc.scope/";
    file("proc/7/cgroup", "0::/system.slice/docker-abc.scope/init.scope\n");
    file(group + "cpu.stat", "usage_usec 1500\nuser_usec 1000\n");
    file(group + "memory.current", "9000\n");
    file(group + "memory.stat", "active_file 10\ninactive_file 1000\n");
    file(group + "pids.current", "3\n");
  }

  @Test
  void version2IsReadAtTheContainersOwnGroup() throws IOException {
    unified();

    assertThat(new ContainerMeter(root, "abc", 7, false).fromFiles())
        .contains(new Usage(1_500_000, 8000, 3));
  }

  @Test
  void version1HasAGroupForEachController() throws IOException {
    file(
        "proc/7/cgroup",
        "3:pids:/docker/abc\n2:memory:/docker/abc\n1:cpu,cpuacct:/docker/abc\n0::/docker/abc\n");
    file("sys/fs/cgroup/cpuacct/docker/abc/cpuacct.usage", "42\n");
    file("sys/fs/cgroup/memory/docker/abc/memory.usage_in_bytes", "9000\n");
    file("sys/fs/cgroup/memory/docker/abc/memory.stat", "inactive_file 5\ntotal_inactive_file 7\n");
    file("sys/fs/cgroup/pids/docker/abc/pids.current", "1\n");

    assertThat(new ContainerMeter(root, "abc", 7, false).fromFiles())
        .contains(new Usage(42, 8993, 1));
  }

  @Test
  void anotherProcessWithTheSameNumberIsNotMeasured() throws IOException {
    unified();

    assertThat(new ContainerMeter(root, "def", 7, false).fromFiles()).isEmpty();
    assertThat(new ContainerMeter(root, "abc", 8, false).fromFiles()).isEmpty();
  }

  @Test
  void onlyConnectionsAtPortsThatItListensOnCount() throws IOException {
    unified();
    file("proc/7/net/snmp", "Tcp: ActiveOpens PassiveOpens CurrEstab\nTcp: 4 9 2\n");
    file(
        "proc/7/net/tcp",
        """
          sl  local_address rem_address   st tx_queue rx_queue
           0: 00000000:1F90 00000000:0000 0A 00000000:00000000 00
           1: 0200000A:1F90 0300000A:A000 01 00000000:00000000 00
           2: 0200000A:1F90 0300000A:A001 06 00000000:00000000 00
           3: 0200000A:B000 0400000A:1538 01 00000000:00000000 00
        """);

    assertThat(new ContainerMeter(root, "abc", 7, true).fromFiles())
        .contains(new Usage(1_500_000, 8000, 3, 1, 9));
  }
}
