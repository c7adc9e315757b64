package io.swarm4j.node.internal.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.ClusterId;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.NodeId;
import io.swarm4j.security.NodeIdentity;
import io.swarm4j.store.View;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MisplacedPeersTest {
  private static final ClusterId SWARM = new ClusterId(1, 1);
  private static final NodeId PEER = new NodeId(2, 2);
  private static final NodeIdentity OTHER =
      new NodeIdentity(new NodeId(3, 3), NodeRole.MANAGER, SWARM);
  private static final String FIRST = "10.0.0.1:2378";
  private static final String SECOND = "10.0.0.2:2378";

  private final VirtualTime time = new VirtualTime(1);
  private final MisplacedPeers peers = new MisplacedPeers(SWARM, time);

  @BeforeEach
  void expectPeerAtItsFirstAddress() {
    peers.expectAt(PEER, FIRST);
  }

  private List<String> logged() {
    return peers.takeUnreported(View.EMPTY, List.of(PEER.toString()));
  }

  @Test
  void wrongNodeAtAnUnchangedAddressIsLoggedImmediatelyAndOnlyOnce() {
    peers.expectAt(PEER, FIRST);
    peers.answered(PEER, OTHER);
    peers.answered(PEER, OTHER);

    assertThat(logged()).singleElement().asString().contains(FIRST);
    assertThat(peers.describe(View.EMPTY)).hasSize(1);
  }

  @Test
  void repeatedAnswerFromTheFormerAddressIsNotAttributedToTheNewAddress() {
    peers.answered(PEER, OTHER);
    peers.expectAt(PEER, SECOND);
    peers.answered(PEER, OTHER);

    assertThat(logged()).singleElement().asString().contains(FIRST);
    assertThat(peers.describe(View.EMPTY)).isEmpty();
  }

  @Test
  void slowFirstAnswerFromTheFormerAddressDoesNotMarkAConnectedManagerAsMissing() {
    peers.expectAt(PEER, SECOND);
    peers.answered(PEER, new NodeIdentity(PEER, NodeRole.MANAGER, SWARM));
    time.advance(Duration.ofSeconds(9));
    peers.answered(PEER, OTHER);

    assertThat(logged()).isEmpty();
    assertThat(peers.describe(View.EMPTY)).isEmpty();
  }

  @Test
  void wrongNodeAtTheNewAddressIsReportedOnceEarlierHandshakesHaveEnded() {
    peers.expectAt(PEER, SECOND);
    time.advance(Duration.ofSeconds(10));
    peers.expectAt(PEER, SECOND);
    peers.answered(PEER, OTHER);

    assertThat(logged()).singleElement().asString().contains(SECOND);
    assertThat(peers.describe(View.EMPTY)).hasSize(1);
  }
}
