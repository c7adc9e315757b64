package shop;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import javax.sql.DataSource;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.context.ApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The libraries that an application shares. Each starts its threads on its first use. */
class Libraries implements AutoCloseable {
  @Entity(name = "Note")
  static class Note {
    @Id @GeneratedValue Long id;
  }

  static class Mailer {
    @Async
    public void send(Runnable work) {
      work.run();
    }
  }

  private final ApplicationContext beans;
  private final AsyncCache<Runnable, String> cache =
      Caffeine.newBuilder()
          .scheduler(Scheduler.systemScheduler())
          .expireAfterWrite(Duration.ofHours(1))
          .buildAsync();
  private KafkaProducer<String, String> producer;
  private HttpClient http;

  Libraries(ApplicationContext beans) {
    this.beans = beans;
  }

  /** Returns a way to run work on the threads of each library that accepts work. */
  List<Executor> executors() {
    return List.of(
        beans.getBean(Mailer.class)::send,
        work -> beans.getBean(TaskScheduler.class).schedule(work, Instant.now()),
        work -> Mono.fromRunnable(work).subscribeOn(Schedulers.boundedElastic()).subscribe(),
        work ->
            cache.get(
                work,
                key -> {
                  work.run();
                  return "loaded";
                }));
  }

  /** Uses each library, and fails if one does not work. */
  synchronized void useAll() throws Exception {
    for (Executor executor : executors()) {
      CompletableFuture.runAsync(() -> {}, executor).get(60, SECONDS);
    }
    beans.getBean(TaskScheduler.class).schedule(() -> {}, Instant.now().plusSeconds(3600));
    assertThat(Mono.delay(Duration.ofMillis(1)).block()).isZero();
    try (Connection connection = beans.getBean(DataSource.class).getConnection()) {
      assertThat(connection.isValid(60)).isTrue();
    }
    try (EntityManager entities = beans.getBean(EntityManagerFactory.class).createEntityManager()) {
      entities.getTransaction().begin();
      entities.persist(new Note());
      entities.getTransaction().commit();
    }
    if (producer == null) {
      producer =
          new KafkaProducer<>(
              Map.of("bootstrap.servers", property("shop.kafka")),
              new StringSerializer(),
              new StringSerializer());
      http = HttpClient.newHttpClient();
    }
    assertThat(producer.send(new ProducerRecord<>("notes", "hello")).get().hasOffset()).isTrue();
    HttpRequest request = HttpRequest.newBuilder(URI.create(property("shop.url"))).build();
    assertThat(http.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(204);
  }

  private String property(String name) {
    return beans.getEnvironment().getRequiredProperty(name);
  }

  @Override
  public synchronized void close() {
    Schedulers.shutdownNow();
    if (producer != null) {
      producer.close();
    }
  }
}
