package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.docker.PullPolicy;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ScopeId;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ImageLabels;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests pulls of a short name that Podman completes to a local image of another registry. */
@Timeout(60)
class PodmanShortNamesTest {
  private static final ScopeId ACME = new ScopeId(1, 1);
  private static final ServiceSpec SHORT =
      ServiceSpec.of("web", "team/app:1")
          .withRegistryLogin(Payload.of("{\"password\": \"" + ImageStoreStub.PASSWORD + "\"}"));

  private final Closeables resources = new Closeables();
  private ImageStoreStub stub;
  private ImageNode node;

  @BeforeEach
  void start() throws IOException {
    stub = resources.own(new ImageStoreStub());
    stub.podman = true;
    stub.load("registry.test/team/app:1", ImageStoreStub.id(1));
    EngineConnection engine =
        resources.own(EngineConnection.open(stub.address(), Duration.ofSeconds(60)));
    node = new ImageNode(engine, null, PullPolicy.ALWAYS, () -> 0, container -> {});
  }

  @AfterEach
  void stop() {
    resources.close();
  }

  @Test
  void theLoginForDockerHubIsNotSent() {
    assertThat(node.run(ACME, SHORT)).isEqualTo(ImageStoreStub.id(1));
    assertThat(stub.pulls).containsExactly("team/app:1");
  }

  @Test
  void aTaskUnderAPolicyPullsTheFullNameAndLearnsNothingOfTheLocalImage() {
    assertThatThrownBy(() -> node.run(ACME, ImageLabels.withCheck(SHORT, true)))
        .hasMessageContainingAll("team/app:1", "add exactly this reference")
        .hasMessageNotContaining("registry.test");
    assertThat(stub.pulls).containsExactly("docker.io/team/app:1 with login");
  }
}
