package io.swarm4j.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import io.swarm4j.time.internal.MonotonicTime;
import io.swarm4j.time.internal.Times;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the guard with real processes. The lease is on virtual time, so only the kernel's clock
 * ends it.
 */
@EnabledOnOs(OS.LINUX)
@Timeout(60)
@Tag("slow")
class LeaseGuardTest {
  private final Loop clock = new VirtualTime(1).newLoop("agent");
  private final String mark = UUID.randomUUID().toString();
  private final List<Process> processes = new ArrayList<>();
  private final List<Thread> workers = new ArrayList<>();
  private final TaskLease lease = newLease();

  @AfterEach
  void endProcesses() {
    workers.forEach(Thread::interrupt);
    processes.forEach(Process::destroyForcibly);
    shells().forEach(ProcessHandle::destroyForcibly);
  }

  private TaskLease newLease() {
    return new TaskLease(clock, MonotonicTime.now(clock).plus(Duration.ofMinutes(5)));
  }

  private Process start(String value) throws IOException {
    ProcessBuilder builder = new ProcessBuilder("sleep", "300");
    builder.environment().put("MARK", value + "\n");
    processes.add(builder.start());
    return processes.get(processes.size() - 1);
  }

  /** Arms a guard whose worker does not run, as in a frozen JVM. */
  private LeaseGuard arm(TaskLease under) {
    return arm(under, new MarkedProcesses("environ", mark, "", ""));
  }

  private LeaseGuard arm(TaskLease under, MarkedProcesses task) {
    LeaseGuard guard = new LeaseGuard("db.1", work -> workers.add(new Thread(work)));
    guard.runUnder(under);
    guard.arm(task, ProcessHandle.current().pid(), true);
    return guard;
  }

  private List<ProcessHandle> shells() {
    return ProcessHandle.allProcesses()
        .filter(each -> MarkedProcesses.read(each.pid(), "cmdline").contains(mark))
        .toList();
  }

  private void shortenLease() {
    lease.renew(MonotonicTime.now(clock).plus(Duration.ofMillis(10)));
    lease.publish(Duration.ZERO);
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Times.sleep(50);
    }
  }

  @Test
  void theShellKillsTheTaskButNoProcessThatHasItsFormerId() throws Exception {
    Process stranger = start("other");
    arm(lease).started(stranger.pid());
    Process task = start(mark);
    shells().forEach(ProcessHandle::destroy);

    shortenLease();

    assertThat(task.waitFor()).isEqualTo(137);
    await(() -> shells().isEmpty());
    assertThat(stranger.isAlive()).isTrue();
  }

  @Test
  void aKilledShellIsReplaced() throws Exception {
    LeaseGuard guard = arm(lease);
    Process task = start(mark);
    guard.started(task.pid());
    List<ProcessHandle> first = shells();
    first.forEach(ProcessHandle::destroyForcibly);
    workers.get(0).start();

    await(() -> !first.containsAll(shells()));
    assertThat(task.isAlive()).isTrue();

    shortenLease();
    guard.killed().toCompletableFuture().get();
    assertThat(task.waitFor()).isEqualTo(137);
  }

  @Test
  void theGuardOfAnAdoptedTaskEndsTheFormerGuard() throws Exception {
    arm(lease);
    Process task = start(mark);

    arm(newLease()).dismiss();

    await(() -> shells().isEmpty());
    assertThat(task.isAlive()).isTrue();
  }

  @Test
  void theGuardOfAnEndedContainerKillsItAgainUntilItIsRemoved(@TempDir Path engine)
      throws Exception {
    Path folder = Files.createDirectory(engine.resolve("container"));
    LeaseGuard guard = arm(lease, new MarkedProcesses("environ", mark, "", folder.toString()));
    Process forgotten = start(mark);
    guard.started(forgotten.pid());

    guard.finish();
    assertThat(MarkedProcesses.isAlive(forgotten.toHandle())).isFalse();

    assertThat(start(mark).waitFor()).isEqualTo(137);
    Files.delete(folder);
    await(() -> shells().isEmpty());
  }

  /** Each script leaves the process that prints its id with just one sign of its origin. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "exec env -i sh -c \"$0\"",
        "exec env -i sh -c 'setsid sh -c \"$0\"; :' \"$0\"",
        "(env -i sh -c \"$0\" &); exec env -i sleep 300",
        "(setsid sh -c \"$0\" &); exec env -i sleep 300"
      })
  void theShellKillsAHostProcessThatHasDroppedItsLimit(String script) throws Exception {
    LeaseGuard guard = arm(lease, MarkedProcesses.ofProcess(mark, "MARK=" + mark));
    Process stranger = start("other");
    ProcessBuilder builder =
        new ProcessBuilder("setsid", "sh", "-c", script, "echo $$; exec sleep 300");
    builder.environment().put("MARK", mark);
    Process task = builder.start();
    processes.add(task);
    ProcessHandle writer =
        ProcessHandle.of(Long.parseLong(task.inputReader().readLine())).orElseThrow();
    guard.started(task.pid());

    shortenLease();

    assertThat(task.waitFor()).isEqualTo(137);
    await(() -> !MarkedProcesses.isAlive(writer));
    assertThat(stranger.isAlive()).isTrue();
  }
}
