package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.model.Event;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.time.Loop;
import io.swarm4j.time.RealTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests the event stream against a stub of the engine. */
class EngineWatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final AtomicInteger streams = new AtomicInteger();
  private final CompletableFuture<Event> received = new CompletableFuture<>();

  @Test
  void eventsArriveAgainAfterTheInspectionOfTheContainersHasFailed() throws Exception {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::answer);
    server.start();
    EngineAddress address = EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort());
    RealTime time = new RealTime();
    try (Loop loop = time.newLoop("watch");
        BlockingWork work = new BlockingWork(time, "watch", loop);
        EngineConnection engine = EngineConnection.open(address, LIMIT);
        EngineWatch watch = new EngineWatch(engine, LIMIT, loop, work, new FailsOnce())) {
      watch.start();

      assertThat(received.get(LIMIT.toSeconds(), TimeUnit.SECONDS).getAction()).isEqualTo("die");
    } finally {
      server.stop(0);
    }
  }

  /** Keeps every event stream open, and sends an event on all streams except the first. */
  private void answer(HttpExchange exchange) throws IOException {
    exchange.getResponseHeaders().add("Api-Version", "1.46");
    exchange.sendResponseHeaders(200, 0);
    if (!exchange.getRequestURI().getPath().endsWith("/events")) {
      exchange.getResponseBody().write("{}".getBytes(UTF_8));
      exchange.close();
      return;
    }
    if (streams.incrementAndGet() > 1) {
      exchange
          .getResponseBody()
          .write("{\"Type\":\"container\",\"Action\":\"die\"}\n".getBytes(UTF_8));
    }
    exchange.getResponseBody().flush();
  }

  private final class FailsOnce implements EngineWatch.Listener {
    private final AtomicBoolean failed = new AtomicBoolean();

    @Override
    public void event(Event event) {
      received.complete(event);
    }

    @Override
    public void becameReachable() {
      if (!failed.getAndSet(true)) {
        throw new IllegalStateException("the containers cannot be listed");
      }
    }
  }
}
