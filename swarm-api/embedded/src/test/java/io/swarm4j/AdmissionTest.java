package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.compose.ComposeOptions;
import io.swarm4j.model.ConfigSpec;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.NetworkSpec.IpPool;
import io.swarm4j.model.NodeSpec;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.SecretReference;
import io.swarm4j.model.SecretSpec;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.internal.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class AdmissionTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final ServiceSpec WEB = ServiceSpec.of("web", "a");
  private static final ServiceSpec NEW = ServiceSpec.of("new", "a");
  private static final ServiceSpec JOB =
      ServiceSpec.of("job", "a")
          .withMode(new ServiceMode.ReplicatedJob(1, 1))
          .withJob(JobPolicy.builder().onRequest(true).parameters(Map.of("DAY", "")).build());
  private static final String STACK = "services: {web: {image: a}, db: {image: a}}";
  private static final ComposeOptions SHOP = ComposeOptions.of("shop");
  private static final Admission MARKS =
      request -> request.change(ServiceSpec.class, spec -> spec.withEnv("MARK", "1"));

  private volatile Admission link = request -> {};
  private SimulatedSwarm sim;

  /**
   * Starts a swarm with three managers, so that most requests reach the leader through a follower.
   */
  private Swarm start(Admission... more) {
    SimulatedSwarm.Builder builder = SimulatedSwarm.builder().managers(3).workers(0);
    builder.admission(request -> link.review(request));
    List.of(more).forEach(builder::admission);
    sim = builder.start();
    return sim.swarm();
  }

  @AfterEach
  void stop() {
    if (sim != null) {
      sim.close();
    }
  }

  record Entrance(String name, String seenAs, Consumer<Swarm> use) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Stream<Entrance> serviceEntrances() {
    String web = "service web";
    return Stream.of(
        new Entrance("create", "service new", s -> s.services().create(NEW)),
        new Entrance("apply, new", "service new", s -> s.services().apply(NEW)),
        new Entrance("apply", web, s -> s.services().apply(WEB.withImage("c"))),
        new Entrance("update", web, s -> s.services().update("web", w -> w.withImage("c"))),
        new Entrance(
            "update of a version",
            web,
            s -> s.services().update("web", s.services().get("web").meta().version(), WEB)),
        new Entrance("scale", web, s -> s.services().scale("web", 2)),
        new Entrance("rollback", web, s -> s.services().rollback("web")),
        new Entrance("rollback to a version", web, s -> s.services().rollbackTo("web", 1)),
        new Entrance("plan", web, s -> s.services().apply(s.services().plan(WEB))),
        new Entrance("stack", "service shop_db", s -> s.stacks().deployText(STACK, SHOP)),
        new Entrance("transaction", web, s -> s.transact("id", tx -> tx.apply(WEB.withImage("c")))),
        new Entrance("rotation", web, s -> s.secrets().rotate(SecretSpec.of("key", "2"), LONG)));
  }

  private static Stream<Entrance> entrances() {
    return Stream.concat(
        serviceEntrances(),
        Stream.of(
            new Entrance("plan alone", "service new", s -> s.services().plan(NEW)),
            new Entrance(
                "record", "record app/a", s -> s.records("app", Records.Codec.TEXT).put("a", "1")),
            new Entrance("removal", "service web", s -> s.services().remove("web")),
            new Entrance("run", "job run job", s -> s.jobs().run("job", Map.of("DAY", "1"))),
            new Entrance("call", "job run job", s -> s.jobs().call("job", Map.of(), LONG)),
            new Entrance(
                "network", "network n", s -> s.networks().create(NetworkSpec.overlay("n"))),
            new Entrance("network removal", "network net", s -> s.networks().remove("net")),
            new Entrance("secret", "secret s", s -> s.secrets().create(SecretSpec.of("s", "1"))),
            new Entrance(
                "version", "secret key", s -> s.secrets().addVersion(SecretSpec.of("key", "2"))),
            new Entrance("config", "config c", s -> s.configs().create(ConfigSpec.of("c", "1"))),
            new Entrance(
                "exec", "exec web.1", s -> s.tasks().exec("web.1", List.of("true"), LONG))));
  }

  private Swarm populated(Swarm swarm) {
    swarm.networks().create(NetworkSpec.overlay("net"));
    swarm.secrets().create(SecretSpec.of("key", "1"));
    swarm.services().create(JOB);
    swarm.services().create(WEB);
    swarm.services().apply(WEB.withImage("b").withSecret(SecretReference.of("key@1")));
    assertThat(swarm.services().await("web", LONG).isConverged()).isTrue();
    return swarm;
  }

  private static List<?> stored(Swarm swarm) {
    return List.of(
        swarm.services().list(),
        swarm.networks().list(),
        swarm.secrets().list(),
        swarm.configs().list());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "acme"})
  void aLinkRefusesAtEveryEntranceAndNothingIsStored(String scope) {
    Swarm swarm = scope.isEmpty() ? start() : start().scopes().create(scope, ScopeQuota.NONE);
    List<?> before = stored(populated(swarm));
    for (Entrance entrance : entrances().toList()) {
      link =
          request -> {
            if (entrance.seenAs.equals(request.kind() + " " + request.name())) {
              request.refuse(request.caller() + " in '" + request.scope() + "'");
            }
          };

      assertThatThrownBy(() -> Actor.as("alice", () -> run(entrance, swarm)), entrance.name)
          .isInstanceOf(PermissionDeniedException.class)
          .hasMessage(entrance.seenAs + " is not admitted: alice in '" + scope + "'");
      assertThat(stored(swarm)).as(entrance.name).isEqualTo(before);
    }
  }

  private static boolean run(Entrance entrance, Swarm swarm) {
    entrance.use.accept(swarm);
    return true;
  }

  @ParameterizedTest
  @MethodSource("serviceEntrances")
  void hookChangesTheSpecAtEveryEntryPoint(Entrance entrance) {
    Swarm swarm = populated(start());
    link = MARKS;

    entrance.use.accept(swarm);

    String name = entrance.seenAs.substring("service ".length());
    assertThat(swarm.services().get(name).spec().task().container().env()).containsKey("MARK");
    assertThat(swarm.services().await(name, LONG).isConverged()).isTrue();
  }

  @Test
  void theOperatorsChangesPassTheChainToo() {
    Swarm swarm = start();
    swarm.networks().create(NetworkSpec.overlay("net"));
    link = request -> request.refuse("frozen");

    Map<String, Runnable> changes =
        Map.of(
            "node m1", () -> swarm.nodes().update("m1", s -> s.withLabels(Map.of("a", "b"))),
            "cluster",
                () ->
                    swarm.update(
                        swarm.view().cluster().meta().version(),
                        swarm.view().cluster().spec().withReplicaLimit(5)),
            "scope acme", () -> swarm.scopes().create("acme", ScopeQuota.NONE),
            "network net", () -> swarm.networks().addPool("net", IpPool.of("10.9.0.0/24")));

    changes.forEach(
        (what, change) -> assertThatThrownBy(change::run).hasMessageContainingAll(what, "frozen"));
  }

  @Test
  void aLinkSeesTheOldAndTheNewSpecAndTheParametersOfARun() {
    Swarm swarm = populated(start());
    List<String> seen = new CopyOnWriteArrayList<>();
    link =
        request ->
            seen.add(
                Stream.of(request.before(ServiceSpec.class), request.after(ServiceSpec.class))
                        .map(spec -> spec.map(s -> s.task().container().image()).orElse("-"))
                        .toList()
                    + " "
                    + request.parameters());

    swarm.services().create(NEW);
    swarm.services().apply(NEW.withImage("b"));
    swarm.services().remove("new");
    swarm.jobs().run("job", Map.of("DAY", "1"));

    assertThat(seen).containsExactly("[-, a] {}", "[a, b] {}", "[b, -] {}", "[-, -] {DAY=1}");
  }

  @Test
  void specChangedByAHookIsReturnedAndApplyingItAgainChangesNothing() {
    Swarm swarm =
        start(
            MARKS,
            request -> request.change(NetworkSpec.class, spec -> spec.withInternal(true)),
            request -> request.change(SecretSpec.class, s -> s.withLabels(Map.of("a", "b"))));

    Service created = swarm.services().apply(WEB);
    swarm.stacks().deployText(STACK, SHOP);

    assertThat(created.spec()).isEqualTo(WEB.withEnv("MARK", "1"));
    assertThat(swarm.services().apply(WEB).specVersion()).isEqualTo(1);
    assertThat(swarm.services().plan(WEB).kind()).isEqualTo(ServicePlan.Kind.NOTHING);
    assertThat(swarm.stacks().deployText(STACK, SHOP).unchanged()).hasSize(3);
    assertThat(swarm.networks().create(NetworkSpec.overlay("n")).spec().internal()).isTrue();
    assertThat(swarm.secrets().create(SecretSpec.of("s", "1")).spec().labels()).containsKey("a");
    List<?> before = stored(swarm);
    swarm.transact(
        "again",
        tx -> {
          tx.apply(NetworkSpec.overlay("n"));
          tx.apply(SecretSpec.of("s", "1"));
        });
    assertThat(swarm.secrets().list()).isEqualTo(before.get(2));
  }

  @Test
  void specChangedByAHookIsValidatedAgain() {
    Swarm swarm = populated(start());
    List<?> before = stored(swarm);
    link = request -> request.change(ServiceSpec.class, spec -> spec.withNetwork("absent"));

    for (Entrance entrance : serviceEntrances().toList()) {
      assertThatThrownBy(() -> entrance.use.accept(swarm), entrance.name)
          .isInstanceOf(InvalidSpecException.class)
          .hasMessageContaining("'absent' does not exist");
      assertThat(stored(swarm)).as(entrance.name).isEqualTo(before);
    }
  }

  @Test
  void earlierHookSeesTheChangesOfALaterHook() {
    Swarm swarm = start(MARKS);
    link =
        request ->
            request
                .after(ServiceSpec.class)
                .filter(spec -> spec.task().container().env().containsKey("MARK"))
                .ifPresent(spec -> request.refuse("no marks"));

    assertThatThrownBy(() -> swarm.services().create(WEB)).hasMessageContaining("no marks");
  }

  @Test
  void linksThatUndoEachOtherRefuse() {
    Swarm swarm = start(MARKS);
    link = request -> request.change(ServiceSpec.class, spec -> spec.withEnv("MARK", "2"));

    assertThatThrownBy(() -> swarm.services().create(WEB)).hasMessageContaining("keep changing");
  }

  @Test
  void aLinkCannotChangeNamesContentsOrNodes() {
    Swarm swarm = start();
    link =
        request -> {
          request.change(ServiceSpec.class, spec -> spec.withName("other"));
          request.change(SecretSpec.class, spec -> SecretSpec.of("s", "2"));
          request.change(NodeSpec.class, spec -> spec.withLabels(Map.of()));
        };

    Stream.<Runnable>of(
            () -> swarm.services().create(WEB),
            () -> swarm.secrets().create(SecretSpec.of("s", "1")),
            () -> swarm.nodes().update("m1", spec -> spec.withLabels(Map.of("a", "b"))))
        .forEach(each -> assertThatThrownBy(each::run).hasMessageContaining("cannot change"));
  }

  @Test
  void throwingHookRefusesTheRequestAndItsMessageIsHiddenFromTenants() {
    Swarm swarm = start();
    Swarm acme = swarm.scopes().create("acme", ScopeQuota.NONE);
    link =
        request -> {
          if (request.name().equals("web")) {
            throw new ConflictException("globex owes us money");
          }
        };

    assertThatThrownBy(() -> swarm.services().create(WEB))
        .isInstanceOf(PermissionDeniedException.class)
        .hasMessageContainingAll("hook 1 failed", "globex");
    assertThatThrownBy(() -> acme.services().create(WEB))
        .hasMessageContaining("hook 1 failed")
        .hasMessageNotContaining("globex")
        .hasNoCause();
    assertThat(acme.services().create(NEW).name()).isEqualTo("new");
  }

  @Test
  void theLinksOfTheManualMarkTenantsAndKeepCommandsForSupport() {
    Swarm.Builder builder =
        Swarm.builder()
            .admission(request ->
                request.change(ServiceSpec.class, spec -> spec.withEnv("TENANT", request.scope())))
            .admission(request -> {
              if (request.kind().equals("exec") && !request.caller().equals("support")) {
                request.refuse("only support may run commands");
              }
            })
            .admission(Admission.restricted().exceptDefaultScope());

    try (Swarm swarm = builder.network(false).start()) {
      assertThat(swarm.services().create(WEB).spec()).isEqualTo(WEB.withEnv("TENANT", ""));
      assertThatThrownBy(() -> swarm.tasks().exec("web.1", List.of("true"), LONG))
          .hasMessageContaining("only support");
    }
  }

  /** An admission hook that blocks on the service {@code web} until it is interrupted. */
  private record Hanging(Duration timeLimit, CountDownLatch entered, CountDownLatch released)
      implements Admission {
    Hanging(Duration timeLimit) {
      this(timeLimit, new CountDownLatch(1), new CountDownLatch(1));
    }

    @Override
    public void review(Request request) {
      try {
        if (request.name().equals("web")) {
          entered.countDown();
          released.await();
        }
      } catch (InterruptedException late) {
        released.countDown();
      }
    }
  }

  @Test
  void requestIsRefusedIfAHookTimesOut() {
    Hanging real = new Hanging(Duration.ofMillis(50));
    try (Swarm embedded = Swarm.builder().network(false).admission(real).start()) {
      for (Swarm swarm : List.of(embedded, start(new Hanging(Duration.ofMillis(50))))) {
        assertThatThrownBy(() -> swarm.services().create(WEB))
            .isInstanceOf(PermissionDeniedException.class)
            .hasMessageContaining("did not answer within");
        assertThat(swarm.services().list()).isEmpty();
      }
    }
  }

  @Test
  void hangingHookDoesNotBlockOtherRequestsAndClosingEndsTheWait() throws InterruptedException {
    Hanging hanging = new Hanging(Duration.ofSeconds(20));
    CompletableFuture<Service> held;
    try (Swarm swarm = Swarm.builder().network(false).admission(hanging).start()) {
      held = swarm.services().createAsync(WEB).toCompletableFuture();
      hanging.entered.await();

      swarm.services().create(NEW.withReplicas(0));

      assertThat(swarm.services().list()).extracting(Service::name).containsExactly("new");
    }
    assertThatThrownBy(held::join).hasRootCauseMessage("the swarm is closed");
  }

  @Test
  void updatesAtTheSameTimeAreAllAdmitted() {
    try (Swarm swarm = Swarm.builder().network(false).admission(MARKS).start()) {
      swarm.services().create(WEB.withReplicas(0));

      IntStream.range(0, 20)
          .mapToObj(i -> WEB.withReplicas(0).withEnv("N", "" + i))
          .map(spec -> swarm.services().applyAsync(spec).toCompletableFuture())
          .toList()
          .forEach(applied -> assertThat(applied).succeedsWithin(LONG));

      assertThat(swarm.services().get("web").specVersion()).isEqualTo(21);
      assertThat(swarm.services().get("web").spec().task().container().env()).containsKey("MARK");
    }
  }
}
