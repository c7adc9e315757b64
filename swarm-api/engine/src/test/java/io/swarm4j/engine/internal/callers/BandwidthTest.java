package io.swarm4j.engine.internal.callers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.time.Loop;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BandwidthTest {
  private static final byte[] MEGABYTE = new byte[1_000_000];

  private final VirtualTime time = new VirtualTime(1);
  private final Loop loop = time.newLoop("api");
  private final AtomicLong unsent = new AtomicLong();
  private final Bandwidth noisy = new Bandwidth(loop, unsent);
  private final Bandwidth quiet = new Bandwidth(loop, unsent);

  @Test
  void allLogsOfAScopeShareItsRateAndLeaveOthersTheirs() {
    List<Client> clients = List.of(follow(noisy, true), follow(noisy, true));
    time.advance(Duration.ofSeconds(10));

    assertThat(clients.stream().mapToLong(client -> client.bytes).sum())
        .as("the burst and ten seconds at 16 MB")
        .isBetween(300_000_000L, 340_000_000L);
    Client other = follow(quiet, true);
    time.advance(Duration.ofMillis(1));
    assertThat(other.bytes).isGreaterThan(150_000_000);
  }

  @Test
  void clientsThatDoNotReadHoldBoundedMemoryAndAreCutOff() {
    Response large = Response.of(200, "text/plain", MEGABYTE);
    List<Client> stalled = new ArrayList<>();

    assertThatThrownBy(
            () -> {
              while (stalled.size() < 2000) {
                stalled.add(start(noisy.limit(large), false));
              }
            })
        .hasMessageContaining("too many large responses");
    Client other = start(quiet.limit(large), true);
    time.advance(Duration.ofSeconds(1));
    assertThat(other.bytes).isEqualTo(MEGABYTE.length);

    time.advance(Duration.ofMinutes(1));
    assertThat(stalled).anyMatch(client -> client.ended);
    Client again = start(noisy.limit(large), true);
    time.advance(Duration.ofSeconds(1));
    assertThat(again.bytes).isEqualTo(MEGABYTE.length);
    stalled.forEach(Client::abort);
    time.settle();
    assertThat(unsent).hasValue(0);
  }

  private Client follow(Bandwidth scope, boolean reads) {
    return start(
        scope.limit(new Response.Streamed(200, Map.of(), BandwidthTest::writeForever)), reads);
  }

  private static void writeForever(Sink sink) {
    sink.write(MEGABYTE);
    sink.whenReady(() -> writeForever(sink));
  }

  private Client start(Response response, boolean reads) {
    Client client = new Client(reads);
    ((Response.Streamed) response).source().start(client);
    return client;
  }

  private final class Client implements Sink {
    private final boolean reads;
    private final List<Runnable> atEnd = new ArrayList<>();
    long bytes;
    boolean ended;

    Client(boolean reads) {
      this.reads = reads;
    }

    @Override
    public boolean write(byte[] more) {
      bytes += more.length;
      return reads;
    }

    @Override
    public long pending() {
      return reads ? 0 : bytes;
    }

    @Override
    public void whenReady(Runnable action) {
      if (reads) {
        loop.execute(action);
      } else {
        whenEnded(action);
      }
    }

    @Override
    public void whenEnded(Runnable action) {
      if (ended) {
        loop.execute(action);
      } else {
        atEnd.add(action);
      }
    }

    @Override
    public void end() {
      ended = true;
      atEnd.forEach(loop::execute);
      atEnd.clear();
    }

    @Override
    public void abort() {
      end();
    }

    @Override
    public void endAfter(Duration delay) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void awaitReady() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void pauseReading() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void resumeReading() {
      throw new UnsupportedOperationException();
    }
  }
}
