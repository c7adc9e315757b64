package io.swarm4j.node;

import io.swarm4j.node.internal.NodeSettings;
import io.swarm4j.node.internal.membership.Bootstrap;
import io.swarm4j.node.internal.pki.NodeTls;
import io.swarm4j.time.Time;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads what the first entry of this JVM into a swarm needs before a client waits for it: classes
 * for certificates and TLS take longer than all the rest of {@code swarm init}, which clients give
 * up after a few seconds.
 */
final class Rehearsal {
  private static final Logger LOG = LoggerFactory.getLogger(Rehearsal.class);
  private static final AtomicBoolean BEGUN = new AtomicBoolean();
  private static final CountDownLatch OVER = new CountDownLatch(1);

  /** A program that enters a swarm at once has no use for it. */
  private static final long PAUSE_MILLIS = 200;

  private Rehearsal() {}

  /** Begins once per JVM, in the background; what is made is forgotten. */
  static void begin(NodeSettings settings) {
    if (!BEGUN.getAndSet(true)) {
      Time time = settings.time();
      time.newThreads("swarm-rehearsal").newThread(() -> run(settings)).start();
    }
  }

  /** A swarm is entered: what has not been loaded by now is loaded by that. */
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
      LOG.debug("ready for a first swarm, with {} and {}", server, client);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | LinkageError unfit) {
      LOG.debug("what hinders this will be told when a swarm is entered", unfit);
    }
  }
}
