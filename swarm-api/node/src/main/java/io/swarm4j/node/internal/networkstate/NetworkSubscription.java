package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.StateChecksums;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One session's subscription to the network state. Belongs to the manager's loop. */
public final class NetworkSubscription {
  final NodeId node;
  private final boolean resumable;
  private final Consumer<FromManager> worker;
  private @Nullable StateChecksums known;
  private NetworkInterest interest = NetworkInterest.NONE;

  /**
   * Sends nothing before it is {@linkplain NetworkStatePublisher#subscribe subscribed}.
   *
   * @param resumable whether the worker reads a {@link FromManager.NetworkDelta} of this version
   * @param known what it has of an earlier session; null if nothing
   */
  public NetworkSubscription(
      NodeId node,
      boolean resumable,
      @Nullable StateChecksums known,
      Consumer<FromManager> worker) {
    this.node = node;
    this.resumable = resumable;
    this.known = known;
    this.worker = worker;
  }

  NetworkInterest interest() {
    return interest;
  }

  /** Sends what a publication changes under the same interest; whether that is anything. */
  boolean follow(Publication publication) {
    List<FromManager> messages = publication.messagesFor(interest, resumable);
    messages.forEach(worker);
    return !messages.isEmpty();
  }

  /**
   * Sends what the worker lacks under another interest.
   *
   * @param unsent the table's last step; null for a worker that was sent nothing yet
   */
  void changeTo(NetworkInterest next, NetworkStateTable table, @Nullable Publication unsent) {
    NetworkMessages messages = new NetworkMessages(table, next, resumable);
    if (unsent == null || interest.equals(NetworkInterest.NONE)) {
      messages.begin(known).forEach(worker);
      known = null;
    } else if (!next.equals(NetworkInterest.NONE)) {
      messages.changeFrom(interest, unsent.updatesFor(interest, next)).forEach(worker);
    }
    interest = next;
  }
}
