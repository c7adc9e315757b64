package io.swarm4j.docker.internal.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Faults;
import io.swarm4j.Swarm;
import io.swarm4j.agent.Container;
import io.swarm4j.docker.EngineProxy;
import io.swarm4j.docker.EngineProxy.Fate;
import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.container.ContainerLabels;
import io.swarm4j.docker.internal.container.ContainerTools;
import io.swarm4j.docker.internal.container.SessionLock;
import io.swarm4j.docker.internal.helper.HelperContainer;
import io.swarm4j.docker.internal.image.PulledImages;
import io.swarm4j.internal.host.SwarmInternals;
import io.swarm4j.internal.runtime.Losses;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.store.View;
import io.swarm4j.testing.DockerHosts;
import io.swarm4j.testing.Polling;
import io.swarm4j.testing.TestTask;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the containers of a test recover from single failures of the engine and of helpers.
 */
@Tag("integration")
@Timeout(180)
class PodFailuresTest {
  @RegisterExtension static final DockerHosts HOSTS = DockerHosts.shared(1);

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static String image;

  private final DockerHosts.Host host = HOSTS.host(0);
  private final Closeables resources = new Closeables();
  private EngineProxy proxy;
  private ContainerTools tools;

  @BeforeAll
  static void loadImage() {
    image = HOSTS.helperImage(HOSTS.host(0));
  }

  @BeforeEach
  void connect(@TempDir Path folder) throws IOException {
    proxy = resources.own(new EngineProxy(folder.resolve("s"), host.socket()));
    tools =
        resources.own(
            new ContainerTools(
                new RealTime(),
                EngineConnection.open(proxy.address(), LIMIT),
                PullPolicy.NEVER,
                RegistryCredentials.STORED,
                described -> new PulledImages(null)));
  }

  @AfterEach
  void close() {
    resources.close();
  }

  private Swarm startSwarm() {
    return startSwarm(true);
  }

  private Swarm startSwarm(boolean faults) {
    Map<String, String> settings =
        Map.of("DOCKER_HOST", proxy.address().toString(), "swarm4j.helper-image", image);
    settings.forEach((name, value) -> {
      System.setProperty(name, value);
      resources.own(() -> System.clearProperty(name));
    });
    return resources.own(
        Swarm.builder()
            .containers()
            .faults(faults)
            .image("code", task -> new CountDownLatch(1).await())
            .start());
  }

  private EngineSession newSession(String id, Duration grace) {
    return resources.own(new EngineSession(tools, id, image, grace, true, new PodLosses()));
  }

  private static ServiceSpec sleeper() {
    return ServiceSpec.builder()
        .name("box")
        .task(
            TaskSpec.builder()
                .container(ContainerSpec.of(image).withCommand(List.of("sleep", "1000")))
                .build())
        .build();
  }

  private String helperOf(String service) {
    return host.docker("ps", "-q", "--filter", "name=helper[0-9]+-" + service);
  }

  @ParameterizedTest
  @ValueSource(strings = {"session.anchor", "/containers/json", "/networks?", "/volumes?"})
  @Tag("engines")
  void aSessionStartsAndRemovesNothingIfAListFails(String list) throws Exception {
    remoteSession("living", Anchor.GRACE);

    for (Fate fate : List.of(new Fate.Refuse("busy"), new Fate.Empty(), Fate.CUT_BEFORE)) {
      proxy.rule(request -> request.startsWith("GET") && request.contains(list) ? fate : Fate.PASS);
      try (EngineSession next =
          new EngineSession(tools, "next", image, Anchor.GRACE, true, new PodLosses())) {
        next.awaitAnchor();
        proxy.rule(request -> Fate.PASS);
      }

      assertThat(containersOf("living")).as("the living session after %s", fate).isNotEmpty();
      assertThat(containersOf("next")).isEmpty();
    }
  }

  @Test
  @Tag("engines")
  void theNextSessionRemovesWhatAClosingSessionCouldNotList() throws Exception {
    EngineSession session =
        new EngineSession(tools, "closed", image, Anchor.GRACE, true, new PodLosses());
    session.awaitAnchor();
    proxy.rule(
        request -> request.contains("/containers/json") ? new Fate.Refuse("busy") : Fate.PASS);

    session.close();

    assertThat(containersOf("closed")).isNotEmpty();
    proxy.rule(request -> Fate.PASS);
    assertThat(survivesAnotherSession("closed")).isFalse();
  }

  private String containersOf(String session) {
    return host.docker("ps", "-aq", "--filter", "label=io.swarm4j.session=" + session);
  }

  /** Starts a session whose owner seems to be on another machine. */
  private EngineSession remoteSession(String id, Duration grace) throws Exception {
    EngineSession session = newSession(id, grace);
    session.awaitAnchor();
    SessionLock.delete(id);
    return session;
  }

  private boolean survivesAnotherSession(String id) {
    new EngineSession(tools, "next", image, Anchor.GRACE, true, new PodLosses()).close();
    return !containersOf(id).isEmpty();
  }

  @Test
  @Tag("engines")
  void anAnchorOutlivesItsConnectionAndIsReconnected() throws Exception {
    EngineSession session = remoteSession("cut", Anchor.GRACE);
    session.losses().watch(session.anchor(), Set::of);

    for (int round = 0; round < 2; round++) {
      HelperContainer former = session.anchor().contact();
      former.disconnect();
      former.ended().get();

      assertThat(session.losses().verified()).isEmpty();
      assertThat(session.anchor().contact()).isNotSameAs(former);
    }
    assertThat(survivesAnotherSession("cut")).isTrue();
  }

  @Test
  void aSessionOfAnUnknownOwnerIsRemovedOnlyAfterItsGracePeriod() throws Exception {
    EngineSession stopped = remoteSession("stopped", Anchor.GRACE);
    EngineSession silent = remoteSession("silent", Duration.ofSeconds(1));
    stopped.anchor().stopReconnecting();
    silent.anchor().stopReconnecting();

    host.docker("kill", stopped.anchor().id());
    silent.anchor().disconnect();

    assertThat(host.docker("wait", silent.anchor().id())).isEqualTo("" + Anchor.EXPIRED);
    assertThat(survivesAnotherSession("silent")).isFalse();
    assertThat(survivesAnotherSession("stopped")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"kill, was stopped", "rm --force, anchor container was"})
  @Tag("engines")
  void aLostAnchorIsReportedAndReplaced(String command, String cause) throws Exception {
    EngineSession session = newSession("lost", Anchor.GRACE);
    session.awaitAnchor();
    session.losses().watch(session.anchor(), Set::of);

    host.docker((command + " " + session.anchor().id()).split(" "));

    assertThat(session.losses().verified())
        .map(Losses.Loss::cause)
        .singleElement()
        .asString()
        .contains(cause);
    Polling.until("a running anchor", () -> !session.anchor().contact().ended().isDone());
  }

  @Test
  @Tag("engines")
  void closingAFaultThrowsOnlyIfALossHasEndedIt() {
    Swarm swarm = startSwarm();
    swarm.services().apply(sleeper());
    swarm.services().awaitConverged("box", LIMIT);
    Faults.Active healed = swarm.faults().freeze("box");
    swarm.faults().heal();
    Faults.Active frozen = swarm.faults().freeze("box");
    Faults.Active isolated = swarm.faults().isolation("box");

    host.docker("kill", helperOf("box"));

    for (Faults.Active fault : List.of(frozen, isolated)) {
      assertThatThrownBy(fault::close)
          .isInstanceOf(ConflictException.class)
          .hasMessageContaining(fault + " has ended early, because the helper container of box.1");
      fault.close();
    }
    healed.close();
  }

  @Test
  @Tag("engines")
  void aPortThatCouldNotBeOpenedDoesNotCountAsOpen() throws IOException {
    EngineSession session = newSession("listen", Anchor.GRACE);
    HelperContainer helper = resources.own(session.start(session.helper("front"), Map.of()));
    helper.ask("listen 80");

    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> helper.listen(80, caller -> null)).hasMessageContaining("in use");
    }
  }

  @Test
  @Tag("engines")
  void theSlotsOfARemovedServiceAreForgotten() {
    View empty = View.of(1, List.of());
    Pods pods = new Pods(tools, null, () -> empty, null);
    assertThat(pods.isFirstOfSlot(TestTask.of(ContainerSpec.of(image)).context())).isTrue();

    pods.retireAbandoned(empty);

    assertThat(pods.slotCount()).isZero();
  }

  @Test
  @Tag("engines")
  void aHelperKeepsItsPrivilegesAfterAnUnrelatedFailure() {
    AtomicBoolean failed = new AtomicBoolean();
    proxy.rule(request ->
        request.matches(".*create.*helper.*box.*") && !failed.getAndSet(true)
            ? new Fate.Refuse("database is locked")
            : Fate.PASS);
    Swarm swarm = startSwarm();

    swarm.services().apply(sleeper());
    swarm.services().awaitConverged("box", LIMIT);

    assertThat(failed).isTrue();
    assertThat(host.docker("inspect", "-f", "{{.HostConfig.CapAdd}}", helperOf("box")))
        .contains("NET_ADMIN");
  }

  @ParameterizedTest
  @ValueSource(strings = {"POST .*/containers/create.*", "POST .*/start.*"})
  @Tag("engines")
  void eachContainerGetsAHelperIfTheEngineRefusesAnObservingAnchor(String refused) {
    AtomicBoolean failed = new AtomicBoolean();
    proxy.rule(request ->
        request.matches(refused) && !failed.getAndSet(true)
            ? new Fate.Refuse("no host namespaces")
            : Fate.PASS);
    Swarm swarm = startSwarm(false);
    swarm.services().apply(sleeper());
    swarm.services().awaitConverged("box", LIMIT);

    assertThat(helperOf("box")).isNotEmpty();
    assertThat(host.docker("ps", "-aq", "--filter", "name=helper[0-9]+-anchor")).hasLineCount(1);
    assertThat(host.docker("inspect", "-f", "{{.HostConfig.PidMode}}", helperOf("anchor")))
        .isNotEqualTo("host");
  }

  @ParameterizedTest
  @CsvSource({"1, false", "5, true"})
  @Tag("engines")
  void aContainerGetsAHelperOnlyIfParallelSwarmsKeepTakingTheFreeSubnet(
      int taken, boolean hasHelper) {
    // The first request of each attempt finds a free subnet, and the second one asks for it.
    AtomicInteger requests = new AtomicInteger();
    proxy.rule(request ->
        request.contains("/networks/create")
                && requests.incrementAndGet() % 2 == 0
                && requests.get() <= 2 * taken
            ? new Fate.Refuse("Pool overlaps")
            : Fate.PASS);
    Swarm swarm = startSwarm(false);
    swarm.services().apply(sleeper());
    swarm.services().awaitConverged("box", LIMIT);

    assertThat(!helperOf("box").isEmpty()).isEqualTo(hasHelper);
    assertThat(host.docker("network", "ls", "-q", "--filter=label=io.swarm4j.session"))
        .hasLineCount(1);
  }

  @Test
  @Tag("engines")
  void theLostHelperOfANetworkIsReportedAndReplaced() throws IOException {
    Swarm swarm = startSwarm(false);
    swarm.services().apply(ServiceSpec.of("web", image).withArgs("httpd", "-f").withPort(0, 80));
    swarm.services().awaitConverged("web", LIMIT);

    host.docker("kill", helperOf("network"));

    assertThat(SwarmInternals.lossesOf(swarm).verified())
        .map(Losses.Loss::cause)
        .singleElement()
        .asString()
        .contains("the helper container of the network");
    var page = (HttpURLConnection) swarm.services().uri("web", 80).toURL().openConnection();
    assertThat(page.getResponseCode()).isEqualTo(404);
  }

  @Test
  @Tag("engines")
  void aFrontWhoseHelperHasExitedIsReplaced() {
    Swarm swarm = startSwarm();
    swarm.networks().create(NetworkSpec.overlay("back"));
    swarm.services().apply(ServiceSpec.of("app", "code").withNetwork("back"));
    swarm.services().apply(sleeper().withNetwork("back"));
    swarm.services().awaitConverged("box", LIMIT);
    String first = helperOf("app");

    host.docker("kill", first);

    Polling.until("a new front", () -> !List.of("", first).contains(helperOf("app")));
  }

  @Test
  void brokenCallsNeitherEndAContainerNorKeepItAlive() throws Exception {
    Container container =
        resources
            .own(TestPods.open(proxy.address(), LIMIT, image))
            .create(null, null, null)
            .create(TestTask.of(sleeper().task().container()).context());
    container.prepare().toCompletableFuture().get();
    Map<String, Queue<Fate>> fates =
        Map.of(
            "/start", new ConcurrentLinkedQueue<>(List.of(Fate.CUT_BEFORE, Fate.LOSE_ANSWER)),
            "/wait",
                new ConcurrentLinkedQueue<>(
                    List.of(
                        Fate.CUT_BEFORE,
                        new Fate.Empty(),
                        new Fate.Refuse("busy"),
                        new Fate.CutAfter(20),
                        Fate.PASS)),
            "/json",
                new ConcurrentLinkedQueue<>(List.of(new Fate.Refuse("busy"), Fate.HALVE_ANSWER)),
            "/kill",
                new ConcurrentLinkedQueue<>(
                    List.of(Fate.CUT_BEFORE, Fate.CUT_BEFORE, Fate.CUT_BEFORE)));
    String id = host.docker("ps", "-lq", "--no-trunc", "--filter=label=" + ContainerLabels.TASK);
    proxy.rule(request ->
        fates.keySet().stream()
            .filter(path -> request.contains(id + path))
            .findAny()
            .map(path -> fates.get(path).poll())
            .orElse(Fate.PASS));

    container.start().toCompletableFuture().get();
    Polling.until("the last wait", fates.get("/wait")::isEmpty);
    assertThat(container.exit().toCompletableFuture()).isNotDone();

    container.stop(Duration.ZERO).toCompletableFuture().get();
    assertThat(container.exit().toCompletableFuture().get().code()).isEqualTo(137);
    assertThat(fates.values()).allMatch(Queue::isEmpty);
  }
}
