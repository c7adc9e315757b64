package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Lease;
import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.node.Garbage;
import io.swarm4j.node.OwnJvm;
import io.swarm4j.node.TestCluster;
import io.swarm4j.raft.internal.ratis.TlsProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Tests when an application's workers start, what keeps its JVM alive, and what it leaves behind.
 */
@Tag("slow")
@Timeout(400)
class ApplicationLifetimeTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  @TempDir Path root;

  private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();

  private static AnnotationConfigApplicationContext context(
      Class<?> application, boolean inCluster, Path directory) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    if (inCluster) {
      String address = TestCluster.freeAddresses(1).get(0);
      TestPropertyValues.of(
              "swarm4j.cluster.members=" + address,
              "swarm4j.cluster.listen=" + address,
              "swarm4j.cluster.secret=" + TestCluster.SECRET,
              "swarm4j.cluster.failover=20s",
              "swarm4j.data-directory=" + directory)
          .applyTo(context);
    }
    context.registerBean("application", application);
    context.register(SwarmClusterAutoConfiguration.class, SwarmAutoConfiguration.class);
    return context;
  }

  private boolean isKeptAlive() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(thread ->
            !thread.isDaemon()
                && thread.getName().startsWith("swarm-")
                && !earlierThreads.contains(thread));
  }

  static class WithoutWorkers {
    @Cron("-")
    void disabled() {}
  }

  static class WithSingleton {
    final CompletableFuture<Lease> started = new CompletableFuture<>();

    @Singleton
    void billing(Lease lease) throws InterruptedException {
      started.complete(lease);
      lease.awaitEnd();
    }
  }

  static class WithSchedule {
    @Cron("@daily")
    void report() {}
  }

  static class WithJob {
    @Job
    void greet() {}
  }

  static class WithWorkersBean {
    final CompletableFuture<Lease> started = new CompletableFuture<>();

    @Bean
    Workers workers() {
      return Workers.builder()
          .singleton(
              "billing",
              lease -> {
                started.complete(lease);
                lease.awaitEnd();
              })
          .job("greet", List.of(), call -> "hello")
          .build();
    }
  }

  static class WithOwnSwarm extends WithWorkersBean {
    @Bean
    Swarm own(List<Workers> all) {
      Swarm.Builder builder = Swarm.builder().network(false);
      all.forEach(builder::declare);
      return builder.start();
    }
  }

  static Stream<Arguments> applications() {
    return Stream.of(
        Arguments.of(WithoutWorkers.class, false, false),
        Arguments.of(WithoutWorkers.class, true, false),
        Arguments.of(WithSingleton.class, false, true),
        Arguments.of(WithSingleton.class, true, true),
        Arguments.of(WithSchedule.class, false, true),
        Arguments.of(WithWorkersBean.class, false, true),
        Arguments.of(WithOwnSwarm.class, false, true),
        Arguments.of(WithJob.class, false, false),
        Arguments.of(WithJob.class, true, true));
  }

  @ParameterizedTest
  @MethodSource("applications")
  void theJvmIsKeptAliveWhileWorkCanArrive(Class<?> application, boolean inCluster, boolean kept) {
    try (AnnotationConfigApplicationContext context = context(application, inCluster, root)) {
      context.refresh();

      assertThat(isKeptAlive()).isEqualTo(kept);
    }
    assertThat(isKeptAlive()).isFalse();
  }

  @Test
  void anApplicationCanChooseToEndByItself() {
    try (AnnotationConfigApplicationContext context = context(WithSingleton.class, false, root)) {
      TestPropertyValues.of("spring.main.keep-alive=false").applyTo(context);
      context.refresh();

      assertThat(isKeptAlive()).isFalse();
    }
  }

  @Test
  void anApplicationWhoseStartFailsLateCanExit() {
    AnnotationConfigApplicationContext context = context(WithSingleton.class, false, root);
    context.addApplicationListener(event -> {
      if (event instanceof ContextRefreshedEvent) {
        throw new IllegalStateException("the port is in use");
      }
    });

    assertThatThrownBy(context::refresh).hasMessage("the port is in use");
    assertThat(isKeptAlive()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(classes = {WithWorkersBean.class, WithOwnSwarm.class})
  void aSingletonOfAWorkersBeanWaitsForTheOtherBeansButAJobCanBeCalled(Class<?> application) {
    try (AnnotationConfigApplicationContext context = context(application, false, root)) {
      SmartInitializingSingleton slowBean =
          () -> {
            Swarm swarm = context.getBean(Swarm.class);
            assertThat(swarm.jobs().call("greet", Map.of(), LIMIT)).isEqualTo("hello");
            swarm.services().awaitConverged("billing", LIMIT);
            assertThat(context.getBean(WithWorkersBean.class).started).isNotDone();
          };
      context.registerBean(SmartInitializingSingleton.class, () -> slowBean);

      context.refresh();

      assertThat(context.getBean(WithWorkersBean.class).started).succeedsWithin(LIMIT);
    }
  }

  @Test
  void aSingletonOfAWorkersBeanNeverRunsIfTheStartFails() {
    AnnotationConfigApplicationContext context = context(WithWorkersBean.class, false, root);
    CompletableFuture<WithWorkersBean> application = new CompletableFuture<>();
    SmartInitializingSingleton failingBean =
        () -> {
          application.complete(context.getBean(WithWorkersBean.class));
          Swarm swarm = context.getBean(Swarm.class);
          assertThat(swarm.await(view -> view.services().size() == 2, LIMIT)).isTrue();
          swarm.services().awaitConverged("billing", LIMIT);
          throw new IllegalStateException("the database is down");
        };
    context.registerBean(SmartInitializingSingleton.class, () -> failingBean);

    assertThatThrownBy(context::refresh).hasMessage("the database is down");
    assertThat(application.join().started).isNotDone();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closedContextsAreCollected(boolean jdkTls) throws Exception {
    String provider = jdkTls ? "JDK" : "OPENSSL";

    String output = OwnJvm.run(Redeployments.class, root, OwnJvm.tls(jdkTls));

    assertThat(output).contains("with " + provider + ", all 6 objects were collected");
  }

  static final class Redeployments {
    private static final Garbage GARBAGE = new Garbage();

    public static void main(String[] args) {
      deploy("alone", false, Path.of(args[0]));
      deploy("in a cluster", true, Path.of(args[0], "member"));
      System.out.println("with " + TlsProvider.available() + ", " + GARBAGE.collect());
    }

    private static void deploy(String name, boolean inCluster, Path directory) {
      try (AnnotationConfigApplicationContext context =
          GARBAGE.watch("context " + name, context(WithSingleton.class, inCluster, directory))) {
        context.refresh();
        GARBAGE.watch("swarm " + name, context.getBean(Swarm.class));
        GARBAGE.watch("bean " + name, context.getBean(WithSingleton.class)).started.join();
      }
    }
  }
}
