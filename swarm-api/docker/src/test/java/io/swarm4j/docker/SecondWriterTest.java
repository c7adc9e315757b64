package io.swarm4j.docker;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.agent.internal.VolumeSharing;
import io.swarm4j.docker.EngineProxy.Fate;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the rules for a second writer in {@code docs/volumes.md}, on a real engine. */
@Tag("integration")
@Timeout(180)
class SecondWriterTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String PLAIN = "localhost/plain:1";
  private static final String SERVER = "localhost/server:1";
  private static final AtomicInteger VOLUMES = new AtomicInteger();

  private final DockerHosts.Host host = HOSTS.host(0);
  private final String volume = "rows-" + VOLUMES.incrementAndGet();
  private final List<Swarm> swarms = new ArrayList<>();
  private EngineAddress engine = EngineAddress.of(host.uri());
  @TempDir Path folder;

  enum Outcome {
    WAITS,
    SHARES
  }

  enum Other {
    DETACHED_SWARM,
    RUNNING_SWARM,
    PLAIN_CONTAINER,
    READER,
    OWN_SERVICE
  }

  @BeforeAll
  static void makeImages() {
    DockerHosts.Host host = HOSTS.host(0);
    String base = host.docker("create", "swarm4j/base", "true").strip();
    host.docker("commit", base, PLAIN);
    host.docker("commit", "-c", "VOLUME /data", base, SERVER);
    host.docker("commit", "-c", "ENV OTHER=1", base, "localhost/other:1");
    host.docker("rm", base);
  }

  @AfterEach
  void close() {
    swarms.forEach(Swarm::close);
    writers().forEach(container -> host.docker("rm", "-f", container));
  }

  private Swarm start(String directory, int workers) {
    Swarm swarm =
        Swarm.builder()
            .workers(workers)
            .runtime(DockerRuntime.factory(docker -> docker.engine(engine).pull(PullPolicy.NEVER)))
            .dataDirectory(folder.resolve(directory))
            .start();
    swarms.add(swarm);
    return swarm;
  }

  private ServiceSpec writer(String name, String image, int seconds) {
    return ServiceSpec.of(name, image)
        .withArgs(command(seconds))
        .withVolume(volume, "/data")
        .withStopGrace(Duration.ZERO);
  }

  /** Returns a command. The number 601 stands for other arguments, and 602 for another program. */
  private static String[] command(int seconds) {
    return seconds == 602
        ? new String[] {"sleep", "602"}
        : new String[] {"sh", "-c", "exec sleep " + seconds};
  }

  private static void run(Swarm swarm, ServiceSpec spec) {
    swarm.services().apply(spec);
    assertThat(swarm.services().await(spec.name(), LIMIT, Duration.ZERO).isConverged()).isTrue();
  }

  private void runPlain(String image, int seconds, String mode) {
    host.docker(
        Stream.concat(
                Stream.of("run", "-d", "-v", volume + ":/data:" + mode, image),
                Stream.of(command(seconds)))
            .toArray(String[]::new));
  }

  private List<String> writers() {
    return host.docker("ps", "--format", "{{.Names}}", "-f", "volume=" + volume).lines().toList();
  }

  private static String awaitWait(Swarm swarm) {
    assertThat(swarm.await(view -> view.tasks().stream().anyMatch(SecondWriterTest::waits), LIMIT))
        .isTrue();
    return swarm.services().explain("db").toString();
  }

  private static boolean waits(Task task) {
    return task.state().compareTo(TaskState.RUNNING) < 0 && !task.status().err().isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # other,         name,  its image, its command, our image, label,       outcome
          DETACHED_SWARM,  db,    other:1,   601,         plain:1,   ,            WAITS
          DETACHED_SWARM,  old,   plain:1,   600,         plain:1,   ,            WAITS
          DETACHED_SWARM,  old,   plain:1,   601,         plain:1,   ,            SHARES
          DETACHED_SWARM,  db,    server:1,  600,         server:1,  multi-writer, WAITS
          RUNNING_SWARM,   db,    plain:1,   600,         plain:1,   ,            SHARES
          RUNNING_SWARM,   db,    server:1,  600,         server:1,  ,            WAITS
          RUNNING_SWARM,   db,    server:1,  600,         server:1,  multi-writer, SHARES
          PLAIN_CONTAINER, ,      other:1,   601,         server:1,  ,            WAITS
          PLAIN_CONTAINER, ,      plain:1,   600,         plain:1,   requires,    WAITS
          PLAIN_CONTAINER, ,      plain:1,   600,         plain:1,   ,            SHARES
          PLAIN_CONTAINER, ,      server:1,  602,         server:1,  ,            SHARES
          READER,          ,      server:1,  600,         server:1,  ,            SHARES
          OWN_SERVICE,     old,   server:1,  602,         server:1,  ,            SHARES
          OWN_SERVICE,     old,   plain:1,   600,         plain:1,   requires,    SHARES
          """)
  void taskWaitsOnlyForTheSameProgramOrAnAbandonedCopy(
      Other other,
      String name,
      String itsImage,
      int itsCommand,
      String image,
      String label,
      Outcome outcome) {
    Swarm swarm = start("new", 0);
    String theirs = "localhost/" + itsImage;
    switch (other) {
      case PLAIN_CONTAINER -> runPlain(theirs, itsCommand, "rw");
      case READER -> runPlain(theirs, itsCommand, "ro");
      case OWN_SERVICE -> run(swarm, writer(name, theirs, itsCommand));
      case RUNNING_SWARM -> run(start("old", 0), writer(name, theirs, itsCommand));
      case DETACHED_SWARM -> {
        Swarm former = start("old", 0);
        run(former, writer(name, theirs, itsCommand));
        former.detach();
      }
    }
    String container = writers().get(0);
    ServiceSpec db = writer("db", "localhost/" + image, 600);
    if (label != null) {
      db =
          label.equals("requires")
              ? db.withLabel("swarm4j.moves.local-data", label)
              : db.withLabel(VolumeSharing.LABEL, "true");
    }

    if (outcome == Outcome.WAITS) {
      swarm.services().apply(db);
      assertThat(awaitWait(swarm)).contains(volume, "docker stop " + container);
      assertThat(writers()).containsExactly(container);
      host.docker("stop", "-t", "0", container);
    }
    run(swarm, db);

    assertThat(swarm.services().tasks("db")).hasSize(1);
    assertThat(writers()).hasSize(outcome == Outcome.SHARES ? 2 : 1);
  }

  @Test
  void labelThatIsAddedLaterEndsTheWait() {
    runPlain(SERVER, 600, "rw");
    Swarm swarm = start("data", 0);
    swarm.services().apply(writer("db", SERVER, 600));
    assertThat(awaitWait(swarm)).contains(VolumeSharing.LABEL);

    run(swarm, writer("db", SERVER, 600).withLabel(VolumeSharing.LABEL, "true"));

    assertThat(writers()).hasSize(2);
  }

  @Test
  void secondReplicaWaitsAndIsToldHowToGetItsOwnData() {
    Swarm swarm = start("data", 1);

    swarm.services().apply(writer("db", SERVER, 600).withReplicas(2));

    Polling.until(
        "the advice", () -> swarm.services().explain("db").toString().contains("{{.Task.Slot}}"));
    Polling.until("the first replica", () -> writers().size() == 1);
  }

  @Test
  void writerThatStartsLaterIsReportedAndNeverStopped() {
    Swarm swarm = start("data", 0);
    run(swarm, writer("db", SERVER, 600));

    runPlain(SERVER, 600, "rw");

    assertThat(swarm.doctor().check().toString()).contains("several writers");
    assertThat(writers()).hasSize(2);
  }

  @Test
  void engineThatCannotListDelaysTheStartOfWritersAlone() throws IOException {
    try (EngineProxy proxy = new EngineProxy(folder.resolve("proxy.sock"), host.socket())) {
      engine = proxy.address();
      Swarm swarm = start("data", 0);
      AtomicInteger lists = new AtomicInteger();
      AtomicBoolean broken = new AtomicBoolean();
      proxy.rule(request -> {
        broken.compareAndSet(false, request.contains("/containers/create?name=db"));
        boolean isList = request.contains("/containers/json");
        lists.addAndGet(isList ? 1 : 0);
        return isList && broken.get() ? new Fate.Refuse("the store is damaged") : Fate.PASS;
      });
      run(
          swarm,
          ServiceSpec.of("web", PLAIN).withArgs("sleep", "600").withStopGrace(Duration.ZERO));
      assertThat(lists).hasValue(0);

      swarm.services().apply(writer("db", SERVER, 600));

      assertThat(awaitWait(swarm)).contains("does not list its containers", "the store is damaged");
      assertThat(writers()).isEmpty();
      proxy.rule(request -> Fate.PASS);
      run(swarm, writer("db", SERVER, 600));
      swarm.close();
    }
  }
}
