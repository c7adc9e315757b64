package io.swarm4j.node.internal.membership;

import io.swarm4j.model.Payload;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.node.internal.pki.CertificateAuthority;
import io.swarm4j.node.internal.rpc.LeaderCalls;
import io.swarm4j.node.internal.rpc.NodeProtocol;
import io.swarm4j.node.internal.rpc.NodeProtocol.Certified;
import io.swarm4j.node.internal.rpc.NodeProtocol.Group;
import io.swarm4j.node.internal.rpc.NodeProtocol.RenewRequest;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.time.internal.Failures;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the encryption keys of the Raft log for a manager that missed a key rotation. The keys
 * are requested through a certificate renewal, and the certificate in the response is discarded.
 * This class is thread-safe, and {@link #get} blocks until the leader responds.
 */
public final class MissingKeys implements Supplier<KeyRing> {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private volatile @Nullable LeaderCalls calls;

  public void fetchThrough(LeaderCalls way) {
    calls = way;
  }

  @Override
  public KeyRing get() {
    LeaderCalls way = calls;
    if (way == null) {
      throw new UnavailableException(
          "this manager is still starting, and cannot request the log's encryption keys yet");
    }
    byte[] request = CertificateAuthority.request(CertificateAuthority.newKey());
    try {
      Certified certified =
          way.call(NodeProtocol.RENEW, new RenewRequest(new Payload(request)), LIMIT)
              .toCompletableFuture()
              .join();
      Group group = certified.group();
      if (group == null) {
        throw new UnavailableException("this node is no longer a manager");
      }
      return KeyRing.parse(group.keys().bytes());
    } catch (CompletionException failed) {
      throw new UnavailableException(
          "this manager could not fetch the log's current encryption keys from the leader: "
              + Failures.cause(failed).getMessage(),
          failed);
    }
  }
}
