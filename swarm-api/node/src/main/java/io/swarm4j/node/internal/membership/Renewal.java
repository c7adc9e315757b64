package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Payload;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.pki.OwnCredentials;
import io.swarm4j.node.internal.rpc.NodeProtocol.Certified;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.node.internal.rpc.NodeProtocol.RenewRequest;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Backoff;
import io.swarm4j.time.internal.Failures;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews a node's certificate at a random time between 50% and 80% of its lifetime, or half a
 * second after a manager requests a renewal. A failed renewal is retried after 5 seconds, and the
 * delay doubles up to one hour. These values are the same as Docker's. The work runs on the agent's
 * loop.
 */
public final class Renewal implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Renewal.class);
  private static final double EARLIEST = 0.5;
  private static final double LATEST = 0.8;
  private static final Duration ON_REQUEST = Duration.ofMillis(500);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
  private static final Duration MAX_RETRY = Duration.ofHours(1);

  private final OwnCredentials own;
  private final Function<RenewRequest, CompletionStage<Certified>> requestCertificate;
  private final Loop loop;
  private final Chance chance;
  private final BiConsumer<NodeCredentials, @Nullable Group> renewed;
  private Timer next = Timer.NONE;
  private final Backoff retries = Backoff.doubling(FIRST_RETRY, MAX_RETRY);
  private boolean underWay;
  private boolean closed;

  /**
   * Creates an object that renews the node certificate in {@code own}.
   *
   * @param requestCertificate sends a certificate request to the leader
   * @param renewed is called once the new credentials are in use. If the node is a manager, the
   *     second argument describes its Raft group
   */
  public Renewal(
      OwnCredentials own,
      Function<RenewRequest, CompletionStage<Certified>> requestCertificate,
      Loop loop,
      Chance chance,
      BiConsumer<NodeCredentials, @Nullable Group> renewed) {
    this.own = own;
    this.requestCertificate = requestCertificate;
    this.loop = loop;
    this.chance = chance;
    this.renewed = renewed;
  }

  /**
   * Schedules the regular renewal, unless a renewal is already scheduled. This method can be called
   * from any thread.
   */
  @SuppressWarnings("ReferenceEquality")
  public void start() {
    loop.execute(() -> {
      if (next == Timer.NONE) {
        plan();
      }
    });
  }

  /**
   * Schedules a renewal in half a second, regardless of the certificate's age. This method can be
   * called from any thread.
   */
  public void soon() {
    loop.execute(() -> after(ON_REQUEST));
  }

  private void plan() {
    NodeCredentials present = own.credentials();
    Duration window = Duration.between(present.at(EARLIEST), present.at(LATEST));
    Instant due = present.at(EARLIEST).plus(chance.between(Duration.ZERO, window));
    after(Duration.between(loop.now(), due));
  }

  private void after(Duration delay) {
    next.cancel();
    if (!closed) {
      next = loop.schedule(delay, this::renew);
    }
  }

  private void renew() {
    if (underWay || closed) {
      return;
    }
    underWay = true;
    KeyPair pair = CertificateAuthority.newKey();
    RenewRequest request = new RenewRequest(new Payload(CertificateAuthority.request(pair)));
    requestCertificate
        .apply(request)
        .whenComplete((certified, failure) ->
            loop.execute(() -> {
              underWay = false;
              if (closed) {
                return;
              }
              if (failure == null) {
                take(pair, certified);
              } else {
                failed(Failures.cause(failure));
              }
            }));
  }

  private void take(KeyPair pair, Certified certified) {
    try {
      NodeCredentials fresh =
          new NodeCredentials(
              pair.getPrivate(),
              Certificates.parse(certified.chain()),
              new Trust(Certificates.parse(certified.roots())));
      own.replace(fresh);
      LOG.info("certificate renewed: {}", fresh);
      retries.reset();
      plan();
      renewed.accept(fresh, certified.group());
    } catch (SwarmException unusable) {
      failed(unusable);
    }
  }

  private void failed(Throwable failure) {
    Duration retry = retries.next();
    LOG.warn(
        "this node's certificate, which expires at {}, could not be renewed; retrying in {}: {}",
        own.credentials().expires(),
        retry,
        failure.getMessage());
    after(retry);
  }

  @Override
  public void close() {
    loop.execute(() -> {
      closed = true;
      next.cancel();
    });
  }
}
