package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.UnlockKey;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a manager hands out an unlock key only when that key opens its own files. */
@Tag("slow")
@Timeout(120)
class UnlockKeyRotationTest {
  @TempDir Path root;

  private void assertOpens(String manager, String key) {
    assertThatNoException()
        .isThrownBy(() -> KeyVault.open(root.resolve(manager + "/raft"), UnlockKey.parse(key)));
  }

  @Test
  void theKeyThatAManagerReturnsOpensItsFilesAtOnce() {
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode leader =
          nodes.own(nodes.builder("m1").cluster(TestNodes.FAST.withAutoLock(true)).start());
      leader.init();
      SwarmNode follower = nodes.manager(leader, "m2");

      for (int i = 0; i < 5; i++) {
        assertOpens("m1", leader.rotateUnlockKey());
        assertOpens("m2", follower.unlockKey().orElseThrow());
        assertOpens("m2", follower.rotateUnlockKey());
        assertOpens("m1", leader.unlockKey().orElseThrow());
      }
    }
  }
}
