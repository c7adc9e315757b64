package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.KernelConfig.LocalTask;
import io.swarm4j.network.internal.kernel.KernelConfig.VirtualService;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TaskNamespacesTest {
  @TempDir Path namespace;
  private final List<String> events = new ArrayList<>();
  private final TaskNamespaces tasks =
      new TaskNamespaces(new NamespaceTools(NetworkNamespace.OWN, new Recorder()));

  private final class Recorder implements CommandRunner, NftChanges {
    @Override
    public String run(List<String> command, String input) {
      throw new AssertionError(command);
    }

    @Override
    public NftChanges nft(NetworkNamespace where) {
      events.add("open");
      return this;
    }

    @Override
    public void apply(List<String> commands) {
      events.add("change");
    }

    @Override
    public void close() {
      events.add("close");
    }
  }

  private KernelConfig withEndpoint(int number) {
    VirtualService service =
        new VirtualService(Ip.v4(10, 0, 0, 2), List.of(Ip.v4(10, 0, 1, number)));
    LocalTask task =
        new LocalTask(
            "task", new NetworkNamespace(namespace.toString()), List.of(service), null, null);
    return new KernelConfig(number, List.of(), List.of(), Set.of(), List.of(task));
  }

  private void changeAndRest(int endpoint, int rounds) {
    tasks.change(withEndpoint(endpoint - 1), withEndpoint(endpoint));
    for (int i = 0; i < rounds; i++) {
      tasks.closeIdleSessions();
    }
  }

  @Test
  void aSessionOfNftLastsWhileChangesComeAndOpensAgainAfterAPause() {
    changeAndRest(2, TaskNamespaces.IDLE_ROUNDS);
    changeAndRest(3, TaskNamespaces.IDLE_ROUNDS + 1);
    changeAndRest(4, TaskNamespaces.IDLE_ROUNDS);

    assertThat(events).containsExactly("open", "change", "change", "close", "open", "change");
  }
}
