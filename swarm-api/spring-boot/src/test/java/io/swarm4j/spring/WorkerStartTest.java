package io.swarm4j.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Swarm;
import io.swarm4j.Workers;
import io.swarm4j.node.OwnJvm;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests that the start runs each declared worker, warns of it, or leaves no trace. */
@Timeout(120)
class WorkerStartTest {
  private static AnnotationConfigApplicationContext lazy(Class<?> application) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
    TestPropertyValues.of("swarm4j.queue-in-memory=true").applyTo(context);
    context.register(application, SwarmAutoConfiguration.class);
    context.refresh();
    return context;
  }

  static class Idle {
    final CountDownLatch ran = new CountDownLatch(1);

    Workers.Builder poll(Workers.Builder workers) {
      return workers.scheduled("poll", "@delay 1h", call -> ran.countDown());
    }
  }

  static class WithWorkersBean extends Idle {
    @Bean
    Workers schedules() {
      return poll(Workers.builder()).build();
    }
  }

  static class WithCustomizer extends Idle {
    @Bean
    Consumer<Workers.Builder> schedules() {
      return this::poll;
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {WithWorkersBean.class, WithCustomizer.class})
  void workersOfBeansRunWithLazyInitialization(Class<?> application) throws Exception {
    try (var context = lazy(application)) {
      assertThat(context.getBeanFactory().containsSingleton("swarm")).isTrue();
      context.getBean(Idle.class).ran.await();
    }
  }

  @Test
  void aSwarmWithoutWorkersStaysLazy() {
    try (var context = lazy(Idle.class)) {
      assertThat(context.getBeanFactory().containsSingleton("swarm")).isFalse();
    }
  }

  record Order(String item, int count) {}

  public record OrderId(String number) {}

  static class Doubtful {
    @Job
    List<Order> orders() {
      return List.of(new Order("tea", 1));
    }

    @Job
    String[] names() {
      return new String[0];
    }

    @Job
    List<List<Long>> nested() {
      return List.of();
    }

    @Job
    OrderId id() {
      return new OrderId("1");
    }

    @Job
    Timestamp stamp() {
      return new Timestamp(0);
    }

    @Job(parameters = "orders")
    void ship(List<Order> orders) {}

    @Job
    List<LocalDate> days() {
      return List.of();
    }

    @Job
    long count() {
      return 0;
    }

    @Job
    String text() {
      return "";
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void aTypeThatLosesDataCausesAWarningButStarts(CapturedOutput log) {
    try (var context = lazy(Doubtful.class)) {
      assertThat(log.getAll().lines().filter(line -> line.contains("@Job Doubtful.")))
          .satisfiesExactlyInAnyOrder(
              line -> assertThat(line).contains(".orders", "cannot convert Order to a string"),
              line -> assertThat(line).contains(".names", "joined with commas"),
              line -> assertThat(line).contains(".nested", "joined with commas"),
              line -> assertThat(line).contains(".id", "cannot read the text of OrderId back"),
              line -> assertThat(line).contains(".stamp", "time zone"),
              line -> assertThat(line).contains(".ship", "argument 'orders'"));
      assertThatThrownBy(() ->
              context.getBean(Swarm.class).jobs().call("orders", Map.of(), Duration.ofMinutes(1)))
          .hasMessageContaining("the method has done its work");

      Swarm swarm = context.getBean(Swarm.class);
      swarm.jobs().enqueue("orders", Map.of());
      assertThat(swarm.await(view -> swarm.jobs().queues().isEmpty(), Duration.ofMinutes(1)))
          .isTrue();
      assertThat(log).contains("its result is dropped");
    }
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTrainingRunLeavesNoState(boolean inCluster, @TempDir Path root) throws Exception {
    Path temporary = Files.createDirectory(root.resolve("tmp"));

    String output =
        OwnJvm.run(
            Training.class,
            root,
            "-Dspring.context.exit=onRefresh",
            "-Djava.io.tmpdir=" + temporary,
            "-Dcluster=" + inCluster);

    assertThat(output)
        .contains("the swarm has 1 node, member: " + inCluster)
        .doesNotContain("Exception", "refreshed", "a worker has run");
    assertThat(root.resolve("data")).doesNotExist();
    assertThat(temporary).isEmptyDirectory();
  }

  static final class Training {
    @Cron("@delay 1h")
    void report() {
      System.out.println("a worker has run");
    }

    @Bean
    SmartInitializingSingleton user(Swarm swarm, ObjectProvider<SwarmNode> node) {
      return () ->
          System.out.println(
              "the swarm has "
                  + swarm.nodes().list().size()
                  + " node, member: "
                  + (node.getIfAvailable() != null));
    }

    public static void main(String[] args) {
      AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
      TestPropertyValues.of("swarm4j.data-directory=" + Path.of(args[0], "data")).applyTo(context);
      if (Boolean.getBoolean("cluster")) {
        List<String> members = TestCluster.freeAddresses(3);
        TestPropertyValues.of(
                "swarm4j.cluster.members=" + String.join(",", members),
                "swarm4j.cluster.listen=" + members.get(0),
                "swarm4j.cluster.secret=" + TestCluster.SECRET)
            .applyTo(context);
      }
      context.register(
          Training.class, SwarmClusterAutoConfiguration.class, SwarmAutoConfiguration.class);
      context.refresh();
      System.out.println("refreshed");
      context.close();
    }
  }
}
