package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.node.internal.config.HostPort;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.testing.ForwardingTime;
import io.swarm4j.time.Loop;
import io.swarm4j.time.internal.ForwardingLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Makes each step of starting and closing fail, and checks that everything is released. */
@Tag("slow")
@Timeout(240)
@Tag("jvms")
class FailingLifecycleTest {
  @TempDir Path root;

  private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
  private final String address = TestCluster.freeAddresses(1).get(0);
  private final FailingTime time = new FailingTime();

  enum Kind {
    EMBEDDED,
    NODE,
    MEMBER
  }

  /** Starts a swarm or node, and closes it again if a later step of its start fails. */
  private AutoCloseable start(Kind kind) {
    if (kind == Kind.EMBEDDED) {
      return Swarm.builder().time(time).dataDirectory(root).start();
    }
    SwarmNodeBuilder builder = TestNodes.builder(root, "a").listen(address).time(time);
    if (kind == Kind.MEMBER) {
      SwarmNode member = builder.members(List.of(address)).secret(TestCluster.SECRET).start();
      member.whenMember().toCompletableFuture().join();
      return member;
    }
    SwarmNode node = builder.start();
    try {
      if (!node.isMember()) {
        node.init();
      }
      return node;
    } catch (RuntimeException | Error failed) {
      node.close();
      throw failed;
    }
  }

  private void assertReleased() throws IOException {
    NodeDirectory.open(root).close();
    int port = HostPort.parse(address).port();
    new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress()).close();
    TestCluster.await(() -> newThreads().isEmpty(), this::newThreads);
  }

  private List<String> newThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !earlierThreads.contains(thread))
        .map(Thread::getName)
        .filter(name -> name.startsWith("swarm-"))
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void aStartThatFailsAtAnyLoopReleasesEverything(Kind kind) throws Exception {
    for (int loops = 0; ; loops++) {
      time.loopsBeforeFailure.set(loops);
      AutoCloseable[] started = new AutoCloseable[1];
      Throwable failure = catchThrowable(() -> started[0] = start(kind));
      if (failure == null) {
        started[0].close();
        assertThat(loops).isGreaterThan(1);
        return;
      }
      assertThat(failure).hasStackTraceContaining("unable to create native thread");
      assertReleased();
    }
  }

  @ParameterizedTest
  @EnumSource
  void closingFinishesAndThrowsAlthoughItsStepsFail(Kind kind) throws Exception {
    AutoCloseable started = start(kind);
    time.failsToClose = true;

    assertThatThrownBy(started::close).isInstanceOf(NoClassDefFoundError.class);

    assertReleased();
    started.close();
  }

  @ParameterizedTest
  @ValueSource(longs = {Long.MIN_VALUE, Long.MAX_VALUE})
  void aNodeClosesWithAnyLimit(long seconds) throws IOException {
    ((SwarmNode) start(Kind.NODE)).close(Duration.ofSeconds(seconds));

    assertReleased();
  }

  @Test
  void aTaskOfANodeWithASimilarNameWaitsForTheEndOfClosing() {
    SwarmNode closed = TestNodes.builder(root, "a").start();
    closed.init();
    CompletableFuture<List<String>> afterClose = new CompletableFuture<>();
    JvmImages images =
        JvmImages.builder()
            .image(
                "closer",
                task -> {
                  closed.close();
                  afterClose.complete(closed.troubles());
                  task.awaitStop();
                })
            .build();
    try (SwarmNode other = TestNodes.builder(root.resolve("b"), "a-1").images(images).start()) {
      other.init();
      other.swarm().services().create(ServiceSpec.of("closer", "closer"));

      assertThat(afterClose.join()).containsExactly("this node is closed");
    }
  }

  /** Real time that fails to create a loop for the test's thread, or to close loops cleanly. */
  private static final class FailingTime extends ForwardingTime {
    private final Thread test = Thread.currentThread();
    private final AtomicInteger loopsBeforeFailure = new AtomicInteger(Integer.MAX_VALUE);
    private volatile boolean failsToClose;

    @Override
    public Loop newLoop(String name) {
      if (Thread.currentThread() == test && loopsBeforeFailure.getAndDecrement() == 0) {
        throw new OutOfMemoryError("unable to create native thread " + name);
      }
      return new ForwardingLoop(super.newLoop(name)) {
        @Override
        public void close() {
          super.close();
          if (failsToClose) {
            throw new NoClassDefFoundError("closing " + name);
          }
        }
      };
    }
  }
}
