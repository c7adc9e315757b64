package shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.zaxxer.hikari.HikariDataSource;
import io.swarm4j.Lease;
import io.swarm4j.Swarm;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.NodeId;
import io.swarm4j.spring.Cron;
import io.swarm4j.spring.Job;
import io.swarm4j.spring.Sharded;
import io.swarm4j.spring.Singleton;
import io.swarm4j.spring.SwarmAutoConfiguration;
import jakarta.persistence.EntityManagerFactory;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;

/** Lets each kind of worker be the first to use the application's libraries, and then ends it. */
@Timeout(240)
class FirstUseTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final EmbeddedKafkaKraftBroker KAFKA = new EmbeddedKafkaKraftBroker(1, 1, "notes");
  private static HttpServer server;

  @EnableAsync
  @EnableScheduling
  @Import({Libraries.class, Libraries.Mailer.class})
  @ImportAutoConfiguration({
    SwarmAutoConfiguration.class,
    TaskExecutionAutoConfiguration.class,
    TaskSchedulingAutoConfiguration.class
  })
  static class Application {
    @Bean
    HikariDataSource database() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl("jdbc:h2:mem:shop");
      return pool;
    }

    @Bean
    @Lazy
    EntityManagerFactory entities(DataSource database) {
      var hibernate = new org.hibernate.cfg.Configuration().addAnnotatedClass(Libraries.Note.class);
      hibernate.getProperties().put("hibernate.connection.datasource", database);
      return hibernate.setProperty("hibernate.hbm2ddl.auto", "update").buildSessionFactory();
    }
  }

  abstract static class Worker {
    final CompletableFuture<Lease> first = new CompletableFuture<>();
    final CompletableFuture<Lease> successor = new CompletableFuture<>();
    final CountDownLatch release = new CountDownLatch(1);
    final List<Future<?>> unfinished = new CopyOnWriteArrayList<>();
    @Autowired Libraries libraries;

    /** Uses all libraries, and leaves work behind on their threads. */
    void begin(Lease lease) {
      if (first.isDone()) {
        successor.complete(lease);
        return;
      }
      try {
        assertThat(threadsOfLibraries()).isEmpty();
        libraries.useAll();
        for (Executor executor : libraries.executors()) {
          CountDownLatch begun = new CountDownLatch(1);
          FutureTask<?> work =
              new FutureTask<>(
                  () -> {
                    begun.countDown();
                    release.await();
                    return null;
                  });
          unfinished.add(work);
          executor.execute(work);
          begun.await();
        }
        assertThat(threadsOfLibraries())
            .anyMatch(name -> name.startsWith("Hikari"))
            .anyMatch(name -> name.startsWith("kafka-producer"))
            .anyMatch(name -> name.startsWith("scheduling-"));
        first.complete(lease);
      } catch (Exception | AssertionError failed) {
        first.completeExceptionally(failed);
      }
    }

    /** Returns the threads that the current worker has caused to start. */
    private static List<String> threadsOfLibraries() {
      Thread[] group = new Thread[256];
      int count = Thread.enumerate(group);
      return Stream.of(group)
          .limit(count)
          .filter(thread -> thread != Thread.currentThread())
          .map(Thread::getName)
          .toList();
    }
  }

  static class AsSingleton extends Worker {
    @Singleton
    void work(Lease lease) throws InterruptedException {
      begin(lease);
      lease.awaitEnd();
    }
  }

  static class AsShard extends Worker {
    @Sharded(1)
    void work(Lease lease) throws InterruptedException {
      begin(lease);
      lease.awaitEnd();
    }
  }

  static class AsSchedule extends Worker {
    @Cron("@delay 1h")
    void work(Lease lease) {
      begin(lease);
    }
  }

  static class AsJob extends Worker {
    @Job
    void work(Lease lease) {
      begin(lease);
    }
  }

  @BeforeAll
  static void startServers() throws Exception {
    KAFKA.adminTimeout(120).afterPropertiesSet();
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", exchange -> exchange.sendResponseHeaders(204, -1));
    server.start();
  }

  @AfterAll
  static void stopServers() {
    server.stop(0);
    KAFKA.destroy();
  }

  @ParameterizedTest
  @ValueSource(classes = {AsSingleton.class, AsShard.class, AsSchedule.class, AsJob.class})
  void librariesKeepWorkingAfterTheirFirstUserHasEnded(Class<? extends Worker> kind)
      throws Exception {
    try (ConfigurableApplicationContext context = start(kind)) {
      Swarm swarm = context.getBean(Swarm.class);
      Worker worker = context.getBean(kind);
      if (kind == AsJob.class) {
        swarm.jobs().run("work", Map.of());
      }
      Lease first = worker.first.get();

      if (kind == AsJob.class || kind == AsSchedule.class) {
        assertThat(swarm.jobs().await("work", 1, LIMIT).state()).isEqualTo(JobRun.State.COMPLETED);
      } else {
        NodeId node = swarm.view().task(first.task().id()).nodeId();
        swarm.nodes().drain(node.toString(), LIMIT);
        assertThat(worker.successor.get().token()).isGreaterThan(first.token());
      }

      assertThat(worker.unfinished).hasSize(4).noneMatch(Future::isDone);
      worker.release.countDown();
      for (Future<?> work : worker.unfinished) {
        work.get();
      }
      worker.libraries.useAll();
    }
  }

  private static ConfigurableApplicationContext start(Class<?> worker) {
    return new SpringApplicationBuilder(Application.class, worker)
        .properties(
            "swarm4j.workers=1",
            "spring.main.banner-mode=off",
            "shop.kafka=" + KAFKA.getBrokersAsString(),
            "shop.url=http://127.0.0.1:" + server.getAddress().getPort())
        .run();
  }
}
