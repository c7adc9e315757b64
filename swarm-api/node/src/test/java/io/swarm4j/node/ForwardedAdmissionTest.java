package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.Admission;
import io.swarm4j.Swarm;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Node.NodeRole;
import io.swarm4j.model.Node.NodeState;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.store.internal.Actor;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@Tag("slow")
class ForwardedAdmissionTest {
  @TempDir Path root;

  /**
   * Returns an admission hook that marks services with the manager's name, and rejects the service
   * {@code not-<manager>}.
   */
  private static Admission linkOf(String manager) {
    return request -> {
      if (request.name().equals("not-" + manager)) {
        request.refuse(manager + " says no to " + request.caller() + " in " + request.scope());
      }
      request.change(ServiceSpec.class, spec -> spec.withEnv(manager, "seen"));
    };
  }

  @Test
  void writeThroughAFollowerPassesTheHooksOfFollowerAndLeader() {
    try (TestNodes nodes = new TestNodes(root)) {
      Admission restricted = Admission.restricted().onAnyRuntime();
      SwarmNode first =
          nodes.own(nodes.builder("a").admission(linkOf("a")).admission(restricted).start());
      first.init();
      SwarmNode second =
          nodes.own(nodes.builder("b").admission(restricted).admission(linkOf("b")).start());
      second.join(first.joinToken(NodeRole.MANAGER), first.address(), NodeRole.MANAGER);
      TestNodes.awaitState(first, second.id(), NodeState.READY);

      SwarmNode follower = first.swarm().nodes().get("a").manager().leader() ? second : first;
      Swarm acme = follower.swarm().scopes().create("acme", ScopeQuota.NONE);
      ServiceSpec web = TestNodes.idle("web", 0);

      assertThat(acme.services().apply(web).spec().task().container().env())
          .containsOnlyKeys("a", "b");
      assertThat(acme.services().apply(web).specVersion()).isEqualTo(1);
      for (String manager : new String[] {"a", "b"}) {
        ServiceSpec refused = web.withName("not-" + manager);
        assertThatThrownBy(() -> Actor.as("alice", () -> acme.services().create(refused)))
            .isInstanceOf(PermissionDeniedException.class)
            .hasMessageContaining(manager + " says no to alice in acme");
      }
      assertThatThrownBy(() -> acme.services().apply(web.withPriority(1)))
          .isInstanceOf(InvalidSpecException.class);
      assertThat(acme.services().list()).hasSize(1);
    }
  }
}
