package io.swarm4j;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that nothing of a fenced task outlives its lease or delays its successor. */
@Timeout(120)
class FencedResourcesTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);

  private static Swarm start(Workers.Code<Lease> code) {
    Workers workers =
        Workers.builder()
            .singleton("ledger", code)
            .customize("ledger", spec -> spec.withStopGrace(Duration.ofMillis(100)))
            .build();
    return Swarm.builder().network(false).declare(workers).start();
  }

  private static long firstToken() throws Exception {
    CompletableFuture<Long> token = new CompletableFuture<>();
    try (Swarm _ =
        start(lease -> {
          token.complete(lease.token());
          lease.awaitEnd();
        })) {
      return token.get();
    }
  }

  @Test
  void tokensRiseAcrossRestartsWithoutADataDirectory() throws Exception {
    long first = firstToken();

    assertThat(firstToken()).isGreaterThan(first);
  }

  @Test
  void anOwnedHttpClientIsClosedWithoutWaitingForItsRequests() throws Exception {
    CompletableFuture<CompletableFuture<?>> response = new CompletableFuture<>();
    try (ServerSocket silent = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        Swarm swarm =
            start(lease -> {
              HttpRequest request =
                  HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + silent.getLocalPort()))
                      .build();
              response.complete(
                  lease
                      .task()
                      .own(HttpClient.newHttpClient())
                      .sendAsync(request, HttpResponse.BodyHandlers.discarding()));
              lease.awaitEnd();
            });
        Socket _ = silent.accept()) {
      swarm.workers().pause("ledger");

      assertThat(response.get()).failsWithin(LIMIT).withThrowableOfType(ExecutionException.class);
    }
  }

  @Test
  void aCloseThatOutlastsTheGracePeriodIsInterrupted() throws Exception {
    CountDownLatch owned = new CountDownLatch(1);
    CountDownLatch interrupted = new CountDownLatch(1);
    AutoCloseable endless =
        () -> {
          try {
            new CountDownLatch(1).await();
          } finally {
            interrupted.countDown();
          }
        };
    try (Swarm swarm =
        start(lease -> {
          lease.task().own(endless);
          owned.countDown();
          lease.awaitEnd();
        })) {
      owned.await();
      swarm.workers().pause("ledger");

      assertThat(interrupted.await(1, TimeUnit.MINUTES)).isTrue();
    }
  }
}
