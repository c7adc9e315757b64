package io.swarm4j.network.internal.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the different builds and versions of nft that servers have, using scripts that imitate
 * them.
 */
@DisabledOnOs(OS.WINDOWS)
@Timeout(60)
class NftTest {
  private final List<List<String>> batches = new ArrayList<>();

  private NftSession session(String script, Duration patience) {
    return new NftSession(List.of("sh", "-c", script), patience, batches::add);
  }

  @ParameterizedTest
  @ValueSource(strings = {":", "echo \"nft> $line\""})
  void onlyAnErrorRefusesAChangeWhetherOrNotTheInputIsEchoed(String echo) {
    String script =
        "while read -r line; do "
            + echo
            + "; case $line in describe*) echo payload expression;;"
            + " *bad*) echo 'Error: no such map';; esac; done";
    try (NftSession nft = session(script, Duration.ofMinutes(1))) {
      nft.apply(List.of("add one", "add two"));
      assertThatThrownBy(() -> nft.apply(List.of("add bad")))
          .hasMessage("nft refused a change: Error: no such map in: add bad");
      nft.apply(List.of("add three"));
      assertThat(batches).isEmpty();

      nft.apply(List.of("add " + "many ".repeat(10_000)));
      assertThat(batches).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"echo interactive CLI not supported; exit 1", "exec sleep 120"})
  void withoutAnInteractiveModeEachChangeIsABatch(String script) {
    try (NftSession nft = session(script, Duration.ofMillis(200))) {
      nft.apply(List.of("add one"));
      nft.apply(List.of("add two"));
    }
    assertThat(batches).containsExactly(List.of("add one"), List.of("add two"));
  }

  @Test
  void aHostThatRefusesTheTableIsRefusedWithItsVersionAndTheRemedy() {
    CommandRunner old =
        (command, input) -> {
          if (command.contains("-c") && input.contains("numgen")) {
            throw new KernelException("syntax error");
          }
          return command.contains("--version") ? "nftables v0.9.3 (Topsy)\n" : "";
        };

    assertThatThrownBy(() -> HostCheck.require(new NamespaceTools(NetworkNamespace.OWN, old)))
        .isInstanceOf(KernelException.class)
        .hasMessageContainingAll("1.0.2 or later", "v0.9.3", "upgrade", "syntax error");
  }
}
