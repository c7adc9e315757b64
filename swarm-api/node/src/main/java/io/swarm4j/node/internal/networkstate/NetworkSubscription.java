package io.swarm4j.node.internal.networkstate;

import io.swarm4j.model.NodeId;
import io.swarm4j.node.internal.rpc.NodeProtocol.FromManager;
import io.swarm4j.node.internal.rpc.StateChecksums;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of one worker session to the network state. It must be used only on the
 * manager's loop.
 */
public final class NetworkSubscription {
  final NodeId node;
  private final boolean resumable;
  private final Consumer<FromManager> worker;
  private @Nullable StateChecksums known;
  private NetworkInterest interest = NetworkInterest.NONE;

  /**
   * Creates a subscription that sends nothing until it is {@linkplain
   * NetworkStatePublisher#subscribe registered}.
   *
   * @param resumable whether the worker understands the current format of {@link
   *     FromManager.NetworkDelta}
   * @param known the checksums of the state that the worker has from an earlier session, or null if
   *     it has none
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

  /**
   * Sends the worker node the changes in a publication that its data plane needs. A publication is
   * one set of updates to the network state. Returns whether any message was sent.
   */
  boolean follow(Publication publication) {
    List<FromManager> messages = publication.messagesFor(interest, resumable);
    messages.forEach(worker);
    return !messages.isEmpty();
  }

  /**
   * Changes which objects of the network state the worker node receives. Sends the worker the
   * messages that take it from its old selection of objects to the selection {@code next}.
   *
   * @param unsent the latest updates of {@code table}, which have not been sent to the worker yet.
   *     Null if nothing at all has been sent to the worker so far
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
