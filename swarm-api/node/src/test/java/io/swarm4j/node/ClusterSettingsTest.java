package io.swarm4j.node;

import static io.swarm4j.node.TestCluster.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.swarm4j.model.InvalidSpecException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that an invalid cluster configuration is rejected before anything is written to disk. */
class ClusterSettingsTest {
  @TempDir Path directory;

  private SwarmNodeBuilder builder() {
    return SwarmNode.builder(directory);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a b|[a:2377, b:2377]|2 members lose their quorum",
        "a b A:2377|a:2377|each value once",
        "a:2377 a:2378 b|a:2377 and a:2378|the two ports after its own",
        "a:0 b c|a:0|the other members can reach",
        "0.0.0.0 b c|0.0.0.0|the other members can reach",
        "a,b,c|a,b,c|one member",
        "a:port b c|a:port|HOST[:PORT]"
      })
  void aListThatCannotWorkIsRefused(String list, String value, String remedy) {
    assertThatThrownBy(() -> builder().members(List.of(list.split(" "))))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll(value, remedy);
  }

  @Test
  void soAreNoMembersAndTwoBehindAName() {
    assertThatThrownBy(() -> builder().members(List.of())).hasMessageContaining("3 or more");
    assertThatThrownBy(() -> builder().members("app", 2)).hasMessageContaining("3 or more");
  }

  @Test
  void aShortSecretIsRefusedAndNotShown() {
    assertThatThrownBy(() -> builder().secret(SECRET, "  hunter2        \n"))
        .isInstanceOf(InvalidSpecException.class)
        .hasMessageContainingAll("7 characters", "at least 16")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void membersAndSecretNeedEachOtherAndDifferentPortsNeedAnAddressToListenOn() {
    assertThatThrownBy(builder().members(List.of("127.0.0.1"))::start)
        .hasMessageContaining("SwarmNode.secret");
    assertThatThrownBy(builder().secret(SECRET)::start).hasMessageContaining("SwarmNode.members");
    assertThatThrownBy(builder().members(TestCluster.freeAddresses(3)).secret(SECRET)::start)
        .hasMessageContainingAll("SwarmNode.listen", "different ports");
    assertThat(directory).isEmptyDirectory();
  }
}
