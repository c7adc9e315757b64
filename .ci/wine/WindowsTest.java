import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.swarm4j.Program;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.compose.Stack;
import io.swarm4j.docker.DockerRuntime;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.KernelDocker;
import io.swarm4j.engine.EngineApi;
import io.swarm4j.junit.SwarmTest;
import io.swarm4j.model.Ip;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.process.ProcessRuntime;
import io.swarm4j.sim.FaultScript;
import io.swarm4j.sim.InjectedFault;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** The tests that {@code .ci/windows} runs on a JDK for Windows. */
public class WindowsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String NEED_ANOTHER_SYSTEM =
      "programs, stand-ins and other host processes need Linux or macOS";

  /** JUnit deletes this folder, which fails on Windows if a swarm has left a file open. */
  @TempDir Path folder;

  public static void main(String[] args) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(WindowsTest.class))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(new PrintWriter(System.out, true, UTF_8), 30);
    long passed = summary.getTestsSucceededCount();
    System.out.println(passed + " of " + summary.getTestsFoundCount() + " tests passed");
    boolean allPassed =
        passed > 0 && passed == summary.getTestsFoundCount() && summary.getTotalFailureCount() == 0;
    System.exit(allPassed ? 0 : 1);
  }

  @BeforeAll
  static void runsOnWindows() {
    assertThat(System.getProperty("os.name")).startsWith("Windows");
  }

  @Test
  void aSwarmOnDiskKeepsItsStateThroughARestart() throws InterruptedException {
    try (Swarm swarm = onDisk(() -> {})) {
      swarm.secrets().create(SecretSpec.of("password", "hunter2"));
      swarm.services().create(ServiceSpec.of("web", "idle").withReplicas(2));
      swarm.services().awaitConverged("web", TIMEOUT);
    }
    CountDownLatch restarted = new CountDownLatch(2);
    try (Swarm swarm = onDisk(restarted::countDown)) {
      assertThat(restarted.await(TIMEOUT.toSeconds(), SECONDS)).as("both tasks run again").isTrue();

      assertThat(swarm.secrets().list())
          .extracting(secret -> secret.spec().name())
          .containsExactly("password");
    }
  }

  private Swarm onDisk(Runnable onTaskStart) {
    JvmImage idle =
        task -> {
          onTaskStart.run();
          task.awaitStop();
        };
    return Swarm.builder()
        .workers(1)
        .image("idle", idle)
        .dataDirectory(folder.resolve("data"))
        .startTimeout(TIMEOUT)
        .start();
  }

  @SwarmTest(managers = 3, workers = 5, seeds = 2)
  void aSimulatedServiceSurvivesTheLossOfANode(
      SimulatedSwarm sim, Swarm swarm, FaultScript faults) {
    swarm.services().create(ServiceSpec.of("web", "nginx").withReplicas(3));
    sim.awaitConverged("web");

    faults.now(InjectedFault.powerOff("w1"));
    sim.pass(Duration.ofSeconds(30));

    assertThat(sim.running("web")).hasSize(3);
  }

  @Test
  void aKeyFileIsNotReadableByEveryone() throws IOException {
    Path key = folder.resolve("key");
    SafeFile.write(key, new byte[32]);

    // Wine derives the list from the mode of the Unix file, and always adds the account SYSTEM.
    assertThat(admitted(Files.createFile(folder.resolve("other"))))
        .anyMatch(name -> name.endsWith("Everyone"));
    assertThat(admitted(key)).isNotEmpty().noneMatch(name -> name.endsWith("Everyone"));
  }

  private static List<String> admitted(Path file) throws IOException {
    List<AclEntry> acl = Files.getFileAttributeView(file, AclFileAttributeView.class).getAcl();
    return acl.stream().map(entry -> entry.principal().getName()).toList();
  }

  @Test
  void programsSayThatTheyNeedAnotherSystem() {
    assertRefused(
        Swarm.builder().image("app", Program.main(WindowsTest.class)), NEED_ANOTHER_SYSTEM);
  }

  @Test
  void standInsSayThatTheyNeedAnotherSystem() {
    Stack stack =
        ComposeFile.read(
            "c.yml", "services: {db: {image: 'redis:7'}}", ComposeOptions.builder("s").build());

    assertRefused(Swarm.builder().standIns(stack), NEED_ANOTHER_SYSTEM);
  }

  @Test
  void hostProcessesSayThatTheyNeedAnotherSystem() {
    assertRefused(
        Swarm.builder().runtime((node, time, loop) -> ProcessRuntime.builder(time, folder).build()),
        NEED_ANOTHER_SYSTEM);
  }

  @Test
  void theKernelsDataPlaneSaysThatItNeedsLinux() {
    assertRefused(
        Swarm.builder().runtime(KernelDocker.on(missingEngine(), Ip.parse("127.0.0.1"))),
        "data plane needs Linux");
  }

  @Test
  void theUnixSocketOfAnEngineSaysWhatToUseInstead() {
    assertRefused(
        Swarm.builder()
            .runtime((node, time, loop) ->
                DockerRuntime.builder(time, "test").engine(missingEngine()).build()),
        "use its tcp:// address on Windows");
  }

  private static EngineAddress missingEngine() {
    return EngineAddress.of("unix:///swarm4j-no-such-folder/engine.sock");
  }

  @Test
  void aUnixSocketForTheEngineApiSaysWhatToUseInstead() {
    try (Swarm swarm = Swarm.builder().startTimeout(TIMEOUT).start()) {
      assertThatThrownBy(
              () -> EngineApi.of(swarm, "m1").unixSocket(folder.resolve("sock")).start().close())
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("listen on a TCP port on Windows");
    }
  }

  private static void assertRefused(Swarm.Builder swarm, String message) {
    assertThatThrownBy(() -> swarm.startTimeout(TIMEOUT).start().close())
        .isInstanceOf(UnavailableException.class)
        .hasMessageContaining(message);
  }
}
