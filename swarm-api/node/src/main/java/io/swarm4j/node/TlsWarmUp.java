package io.swarm4j.node;

import io.swarm4j.node.internal.Bootstrap;
import io.swarm4j.node.internal.config.NodeSettings;
import io.swarm4j.node.internal.pki.NodeTls;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Preloads the certificate and TLS classes in the background, before this JVM first creates or
 * joins a swarm. Loading these classes takes longer than all the rest of {@code swarm init}, and
 * clients give up on that request after a few seconds.
 */
final class TlsWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(TlsWarmUp.class);
  private static final AtomicBoolean BEGUN = new AtomicBoolean();
  private static final CountDownLatch OVER = new CountDownLatch(1);

  /**
   * The delay before the certificate and TLS classes are preloaded. If the node creates or joins a
   * swarm within this time, preloading is skipped, because the node then loads these classes
   * anyway.
   */
  private static final long PAUSE_MILLIS = 200;

  private static final long CLOSE_MILLIS = 10_000;

  private TlsWarmUp() {}

  /**
   * Starts preloading the certificate and TLS classes on a background thread, at most once per JVM.
   * The certificates and TLS contexts that are created for this purpose are discarded.
   *
   * @return a handle that cancels the preloading, or waits for it if it has already started
   */
  static AutoCloseable begin(NodeSettings settings) {
    if (BEGUN.getAndSet(true)) {
      return () -> {};
    }
    Thread thread = settings.time().newThreads("swarm-rehearsal").newThread(() -> run(settings));
    thread.start();
    return () -> {
      end();
      thread.join(CLOSE_MILLIS);
    };
  }

  /**
   * Cancels the preloading of the certificate and TLS classes if it has not started yet. Called
   * when the node creates, joins or resumes a swarm, which loads the same classes anyway.
   */
  static void end() {
    OVER.countDown();
  }

  private static void run(NodeSettings settings) {
    try {
      if (OVER.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
        return;
      }
      Bootstrap trial = Bootstrap.trial(settings);
      SslContext server = NodeTls.server(trial::credentials);
      SslContext client = NodeTls.client(trial::credentials, settings.time()).get();
      LOG.debug("preloaded the certificate and TLS classes by creating {} and {}", server, client);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | LinkageError unfit) {
      LOG.debug(
          "preloading the TLS classes failed; init or join will report the cause if it persists",
          unfit);
    }
  }
}
