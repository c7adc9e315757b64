package io.swarm4j.node.internal.pki;

import static io.swarm4j.node.internal.pki.ClusterSecret.Side.CLIENT;
import static io.swarm4j.node.internal.pki.ClusterSecret.Side.SERVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Payload;
import io.swarm4j.node.internal.pki.ClusterSecret.Session;
import io.swarm4j.time.RealTime;
import java.security.cert.Certificate;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterSecretTest {
  private static final ClusterSecret FORMER = new ClusterSecret(List.of("the former secret"));
  private static final ClusterSecret NEXT = new ClusterSecret(List.of("the next secret, too"));
  private static final Session SESSION =
      new Session(certificate(), certificate(), ClusterSecret.nonce(), ClusterSecret.nonce());

  private static Certificate certificate() {
    return CertificateAuthority.create(new RealTime()).root();
  }

  private static boolean meet(ClusterSecret client, ClusterSecret server) {
    Payload answer = server.verify(CLIENT, SESSION, client.prove(CLIENT, SESSION));
    return answer != null && client.verify(SERVER, SESSION, List.of(answer)) != null;
  }

  @Test
  void membersMeetIfTheyHaveOneSecretInCommon() {
    ClusterSecret both = new ClusterSecret(List.of("the next secret, too", "the former secret"));

    assertThat(meet(FORMER, NEXT)).isFalse();
    for (ClusterSecret one : List.of(FORMER, NEXT, both)) {
      assertThat(meet(one, both)).isTrue();
      assertThat(meet(both, one)).isTrue();
    }
  }

  @Test
  void aProofHoldsForOneSideOfOneExchangeOnOneConnection() {
    List<Payload> proof = NEXT.prove(CLIENT, SESSION);
    Certificate other = certificate();
    Payload nonce = ClusterSecret.nonce();

    assertThat(NEXT.verify(CLIENT, SESSION, proof)).isNotNull();
    assertThat(NEXT.verify(SERVER, SESSION, proof)).isNull();
    assertThat(NEXT.verify(CLIENT, SESSION, List.of())).isNull();
    assertThat(
            List.of(
                new Session(other, SESSION.server(), SESSION.clientNonce(), SESSION.serverNonce()),
                new Session(SESSION.client(), other, SESSION.clientNonce(), SESSION.serverNonce()),
                new Session(SESSION.client(), SESSION.server(), nonce, SESSION.serverNonce()),
                new Session(SESSION.client(), SESSION.server(), SESSION.clientNonce(), nonce)))
        .allSatisfy(another -> assertThat(NEXT.verify(CLIENT, another, proof)).isNull());
  }
}
