package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Lease;
import io.swarm4j.SimulatedSwarm;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.internal.workers.Declaration;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

@Tag("slow")
@Timeout(120)
@ExtendWith(OutputCaptureExtension.class)
class WorkerSettingsTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static AnnotationConfigApplicationContext start(Class<?> bean, String... properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(properties).applyTo(context);
    context.registerBean("shop", bean);
    context.registerBean("migration", ApplicationRunner.class, () -> arguments -> {});
    context.register(SwarmAutoConfiguration.class);
    context.refresh();
    return context;
  }

  static class Shop {
    final CompletableFuture<Void> billed = new CompletableFuture<>();

    @Singleton
    void billing(Lease lease) throws InterruptedException {
      billed.complete(null);
      lease.awaitEnd();
    }

    @Job
    String greet() {
      return "hello";
    }
  }

  @Test
  void onePropertySwitchesAllWorkersOff(CapturedOutput log) {
    try (var context = start(Shop.class, "swarm4j.run-workers=false")) {
      assertThat(context.getBean(Swarm.class).services().list()).isEmpty();
      assertThatThrownBy(() -> context.getBean(Swarm.class).jobs().call("greet", Map.of(), LIMIT))
          .hasMessageContaining("swarm4j.run-workers is false");
      assertThat(log).doesNotContain("unknown property swarm4j.run-workers");
    }
  }

  @Test
  void workersCanWaitUntilTheApplicationIsReady() throws Exception {
    try (var context = start(Shop.class, "swarm4j.await-ready=true")) {
      Swarm swarm = context.getBean(Swarm.class);
      swarm.services().awaitConverged("billing", LIMIT);
      assertThat(swarm.jobs().call("greet", Map.of(), LIMIT)).isEqualTo("hello");
      assertThat(context.getBean(Shop.class).billed).isNotDone();

      context.publishEvent(
          new ApplicationReadyEvent(
              new SpringApplication(), new String[0], context, Duration.ZERO));

      context.getBean(Shop.class).billed.get();
    }
  }

  static class Inject {
    @Retention(RetentionPolicy.RUNTIME)
    @interface Singleton {}
  }

  static class Mistakes {
    final CountDownLatch migrations = new CountDownLatch(3);
    final ExecutorService pool = Executors.newFixedThreadPool(8, work -> new Thread(work, "mail"));

    @Inject.Singleton
    void relay() {}

    @Singleton
    void migrate() {
      pool.execute(migrations::countDown);
    }

    @Cron("0 0 0 31 2 *")
    void never() {}

    @Cron(value = "0 30 2 * * *", zone = "UTC")
    void nightly() {}

    @Cron("0 */5 * * * *")
    void frequent() {}
  }

  @Test
  void eachSilentMistakeGetsOneWarningWithItsRemedy(CapturedOutput log) throws Exception {
    TimeZone zone = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
    try (var context = start(Mistakes.class)) {
      context.getBean(Mistakes.class).migrations.await();
      context.getBean(Mistakes.class).pool.shutdown();
    } finally {
      TimeZone.setDefault(zone);
    }

    assertThat(log.getAll())
        .containsPattern("Mistakes.relay .* import io.swarm4j.spring.Singleton")
        .containsPattern("worker never: .* is never due")
        .containsPattern("nightly.* set swarm4j.data-directory")
        .containsPattern("migration.* set swarm4j.await-ready=true")
        .containsOnlyOnce("worker migrate.1 has returned")
        .containsOnlyOnce("the threads [mail]");
  }

  static class Zoneless {
    @Cron("0 30 2 * * *")
    void nightly() {}
  }

  static class WrongImport {
    @Inject.Singleton
    void relay(Lease lease) {}
  }

  @Test
  void aMethodWithALeaseAndAForeignAnnotationIsRefused() {
    assertThatThrownBy(() -> start(WrongImport.class))
        .hasStackTraceContaining("import io.swarm4j.spring.Singleton");
  }

  @Test
  void aScheduleWithoutAZoneIsRefusedOutsideUtc() {
    TimeZone zone = TimeZone.getDefault();
    try {
      TimeZone.setDefault(TimeZone.getTimeZone("Europe/Berlin"));
      assertThatThrownBy(() -> start(Zoneless.class))
          .hasMessageContainingAll("Zoneless.nightly", "zone = \"Europe/Berlin\"");
      TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
      start(Zoneless.class).close();
    } finally {
      TimeZone.setDefault(zone);
    }
  }

  @Test
  void anUnknownPropertyIsRefusedWithTheLikelyName() {
    assertThatThrownBy(() -> start(Shop.class, "swarm4j.enabled=false"))
        .hasMessageContaining("swarm4j.enabled; did you mean swarm4j.run-workers?");
  }

  @Test
  void anUnsetVariableIsRefusedBeforeAnythingIsStored(@TempDir Path root) {
    assertThatThrownBy(
            () -> start(Shop.class, "swarm4j.data-directory=" + root + "/member-${NO_MEMBER}"))
        .hasMessageContaining("swarm4j.data-directory contains ${NO_MEMBER} as literal text");
    assertThat(root).isEmptyDirectory();
  }

  static class SameName extends Shop {
    @Job(name = "Billing")
    void invoice() {}
  }

  @Test
  void aDuplicateNameNamesBothMethods() {
    assertThatThrownBy(() -> start(SameName.class))
        .hasMessageContainingAll("Shop.billing", "SameName.invoice", "the attribute name");
  }

  static class Outbox {
    final CompletableFuture<ExecutorService> poller = new CompletableFuture<>();

    @Singleton
    void outbox(Lease lease) throws InterruptedException {
      var timer =
          Executors.newSingleThreadScheduledExecutor(work -> {
            Thread thread = new Thread(work, "outbox-poller");
            thread.setDaemon(true);
            return thread;
          });
      var _ = timer.schedule(() -> {}, 1, TimeUnit.DAYS);
      poller.complete(timer);
      lease.awaitEnd();
    }
  }

  @Test
  void anExecutorThatOutlivesItsLeaseIsNamedInAWarning(CapturedOutput log) throws Exception {
    ExecutorService poller;
    try (var context = start(Outbox.class)) {
      poller = context.getBean(Outbox.class).poller.get();
    }
    poller.shutdownNow();

    assertThat(log.getAll()).containsPattern("outbox.*\\[outbox-poller]");
  }

  @Test
  void aRenameDuringADeploymentGetsOneWarning(CapturedOutput log) {
    try (SimulatedSwarm sim = SimulatedSwarm.builder().seed(1).managers(3).workers(0).start()) {
      for (String member : List.of("m1", "m2", "m3")) {
        Workers.Builder build = Workers.builder().singleton("audit", Lease::awaitEnd);
        if (!member.equals("m3")) {
          build.singleton(member.equals("m1") ? "billing" : "invoices", Lease::awaitEnd);
        } else {
          build.job("greet", List.of(), call -> "");
        }
        var runtime = sim.cluster().runtime(member);
        runtime.describeAs(
            runtime
                .describe()
                .withDeclared(build.build().specs().stream().map(Declaration::encode).toList()));
        sim.pass(LIMIT);
      }
    }

    assertThat(log.getAll().lines().filter(line -> line.contains("a rename")))
        .singleElement()
        .asString()
        .contains("[billing]", "[invoices]");
  }
}
