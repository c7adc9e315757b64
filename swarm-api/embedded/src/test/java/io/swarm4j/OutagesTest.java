package io.swarm4j;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.RestartPolicy.RestartCondition;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskState;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests {@link Faults#outage} and the printed warnings of faults, with Java code as tasks. */
@Tag("slow")
@Timeout(120)
class OutagesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final int PORT = 7000;

  private final AtomicInteger starts = new AtomicInteger();
  private Swarm swarm;
  private Faults faults;
  private URI uri;

  @BeforeEach
  void start() {
    swarm =
        Swarm.builder()
            .workers(1)
            .faults(true)
            .image(
                "server",
                task -> {
                  starts.incrementAndGet();
                  task.serve(PORT, client -> client.getOutputStream().write(7));
                  task.awaitStop();
                },
                image -> image.expose(PORT))
            .start();
    faults = swarm.faults();
    ServiceSpec db = ServiceSpec.of("db", "server").withReplicas(2).withPort(0, PORT);
    swarm
        .services()
        .create(
            db.withTask(
                db.task()
                    .withRestart(
                        db.task()
                            .effectiveRestart()
                            .withCondition(RestartCondition.NONE)
                            .withDelay(Duration.ofMillis(1)))));
    swarm.services().awaitConverged("db", LIMIT);
    uri = swarm.services().uri("db", PORT);
  }

  @AfterEach
  void close() {
    swarm.close();
  }

  private int ask() throws IOException {
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      return socket.getInputStream().read();
    }
  }

  private void awaitHeldTasks(int count) {
    while (!Thread.currentThread().isInterrupted()
        && swarm.services().tasks("db").stream()
                .filter(task -> task.state() == TaskState.STARTING)
                .count()
            < count) {
      LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
    }
  }

  @Test
  void aServiceStaysDownAndThenStartsAgainWhateverItsRestartPolicy() throws IOException {
    try (var down = faults.outage("db")) {
      assertThatThrownBy(this::ask).isInstanceOf(ConnectException.class);
      awaitHeldTasks(2);
      assertThatThrownBy(this::ask).isInstanceOf(ConnectException.class);
      assertThat(starts).hasValue(2);
    }

    swarm.services().awaitConverged("db", LIMIT);
    assertThat(ask()).isEqualTo(7);
    assertThat(starts).hasValue(4);
  }

  @Test
  void anOutageReturnsOnlyWhenTheManagersKnowOfItEvenIfItsTasksExitAtOnce() {
    for (int round = 0; round < 30; round++) {
      try (var down = faults.outage("db")) {
        assertThat(swarm.services().health("db").ready()).as("round " + round).isZero();
      }
      swarm.services().awaitConverged("db", LIMIT);
    }
  }

  @Test
  void thePortStaysOpenUntilAllSlotsAreDown() throws IOException {
    Faults.Active first = faults.outage("db.1");
    awaitHeldTasks(1);
    assertThat(ask()).isEqualTo(7);

    try (var second = faults.outage("db.2")) {
      assertThatThrownBy(this::ask).isInstanceOf(ConnectException.class);
    }
    first.close();

    swarm.services().awaitConverged("db", LIMIT);
    assertThat(ask()).isEqualTo(7);
  }

  @Test
  void thePortOpensForASlotThatIsAddedDuringAnOutage() {
    try (var first = faults.outage("db.1");
        var second = faults.outage("db.2")) {
      swarm.services().scale("db", 3);
      while (!Thread.currentThread().isInterrupted()
          && catchThrowable(() -> assertThat(ask()).isEqualTo(7)) != null) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
      }

      try (var third = faults.outage("db.3")) {
        assertThatThrownBy(this::ask).isInstanceOf(ConnectException.class);
      }
    }
  }

  @Test
  void anOutageOutlastsTheRestartOfAnAgent() throws IOException {
    try (var down = faults.outage("db")) {
      awaitHeldTasks(2);
      faults.kill("w1").close();

      assertThatThrownBy(this::ask).isInstanceOf(ConnectException.class);
      assertThat(swarm.services().health("db").ready()).isZero();
      assertThat(starts).hasValue(2);
    }

    swarm.services().awaitConverged("db", LIMIT);
    assertThat(ask()).isEqualTo(7);
    assertThat(starts).hasValue(4);
  }

  @Test
  void anOutageOfATenantsGlobalServiceSparesItsNamesake() throws IOException {
    Services acme = swarm.scopes().create("acme", ScopeQuota.NONE).services();
    acme.create(
        ServiceSpec.of("db", "server")
            .withMode(new ServiceMode.Global())
            .withPort(0, PORT)
            .withRestart(swarm.services().get("db").spec().task().effectiveRestart()));
    acme.awaitConverged("db", LIMIT);

    try (var down = faults.outage("acme/db")) {
      assertThat(ask()).isEqualTo(7);
      uri = acme.uri("db", PORT);
      assertThatThrownBy(this::ask).isInstanceOf(ConnectException.class);
    }

    acme.awaitConverged("db", LIMIT);
    assertThat(ask()).isEqualTo(7);
    assertThat(starts).hasValue(6);
  }

  @Test
  void aSwarmClosesDuringAnOutageWithoutStartingItsTasks() {
    var _ = faults.outage("db");
    awaitHeldTasks(2);

    swarm.close();

    assertThat(starts).hasValue(2);
  }

  @Test
  void onlyARunningServiceOrSlotCanHaveAnOutage() {
    assertThatThrownBy(() -> faults.outage("w1"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContaining("powerOff");
    assertThatThrownBy(() -> faults.outage(Faults.APPLICATION))
        .isInstanceOf(ConflictException.class);
    try (var down = faults.outage("db")) {
      assertThatThrownBy(() -> faults.outage("db")).hasMessageContaining("no running task");
    }
  }

  @Test
  void aFaultThatMeetsNoConnectionIsPrintedWithAdviceThatFitsIt() {
    PrintStream original = System.err;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setErr(new PrintStream(printed, true, UTF_8));
    try {
      faults.between("db.1", "db.2").partition().close();
      faults.between(Faults.APPLICATION, "db").partition().close();
      var _ = faults.isolation("db");
      swarm.close();
    } finally {
      System.setErr(original);
    }

    assertThat(printed.toString(UTF_8).lines().filter(line -> line.startsWith("swarm4j: warning")))
        .satisfiesExactly(
            line -> assertThat(line).contains("db.1 and db.2", "name Faults.APPLICATION"),
            line -> assertThat(line).contains("@application and db", "send traffic"),
            line -> assertThat(line).contains("isolation of db", "send traffic"));
  }
}
