package io.swarm4j.network.internal.allocator;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Network;
import io.swarm4j.model.OverlayKey;
import io.swarm4j.model.Payload;
import io.swarm4j.orchestrator.internal.Control;
import io.swarm4j.orchestrator.internal.Reconciler;
import io.swarm4j.store.Change;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Timer;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reconciler that creates the keys for encrypted overlay networks, and rotates them every 15
 * minutes while such a network exists.
 *
 * <p>The three newest keys are kept, and all of them are used for decryption. The second newest is
 * used for encryption, so that every node knows a key before any node encrypts with it.
 */
public final class OverlayKeys implements Reconciler {
  /**
   * The interval at which a new encryption key is created. Nodes encrypt with the second newest
   * key, so a key comes into use one interval after its creation and is used for one interval.
   *
   * <p>IPsec numbers the packets from one node to another with a 32-bit counter per key, and stops
   * sending when the counter overflows. An overflow within one interval would take 4.7 million
   * packets per second.
   */
  static final Duration PERIOD = Duration.ofMinutes(15);

  private static final int KEPT = 3;
  private static final int LONGS = 4;

  private final Chance secure;
  private @Nullable Control control;
  private @Nullable Timer next;

  /**
   * Creates the reconciler, which generates no key until its manager leads and a network is
   * encrypted.
   *
   * @param secure the source of the key material, which must be cryptographically secure
   */
  public OverlayKeys(Chance secure) {
    this.secure = secure;
  }

  /**
   * Returns the key to encrypt with, which is the second newest or the only key, or null if the
   * list is empty.
   */
  public static @Nullable OverlayKey encrypting(List<OverlayKey> keys) {
    return keys.isEmpty() ? null : keys.get(Math.max(0, keys.size() - 2));
  }

  @Override
  public void begin(Control leader, Transaction tx) {
    control = leader;
    rotate(tx);
  }

  @Override
  public void reconcile(List<Change> changes, Transaction tx) {
    if (next == null && changes.stream().anyMatch(each -> each.after() instanceof Network)) {
      rotate(tx);
    }
  }

  private void rotate(Transaction tx) {
    next = null;
    Control leader = control;
    if (leader == null || !hasEncryptedNetwork(tx)) {
      return;
    }
    Cluster cluster = tx.cluster();
    List<OverlayKey> keys = new ArrayList<>(cluster.overlayKeys());
    Instant now = leader.now();
    if (keys.isEmpty() || !due(keys).isAfter(now)) {
      int number = keys.isEmpty() ? 1 : keys.getLast().number() + 1;
      keys.add(new OverlayKey(number, newSecret(), now));
      tx.put(cluster.withOverlayKeys(keys.subList(Math.max(0, keys.size() - KEPT), keys.size())));
    }
    next = leader.after(Duration.between(now, due(keys)), this::rotate);
  }

  private static Instant due(List<OverlayKey> keys) {
    return keys.getLast().madeAt().plus(PERIOD);
  }

  private static boolean hasEncryptedNetwork(State state) {
    return state.networks().stream().anyMatch(network -> network.spec().encrypted());
  }

  private Payload newSecret() {
    ByteBuffer bytes = ByteBuffer.allocate(LONGS * Long.BYTES);
    for (int i = 0; i < LONGS; i++) {
      bytes.putLong(secure.nextLong());
    }
    return new Payload(bytes.array());
  }

  @Override
  public void end() {
    control = null;
    if (next != null) {
      next.cancel();
      next = null;
    }
  }
}
