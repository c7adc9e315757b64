package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.model.internal.FormerTroubleTexts;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TroubleTest {
  private static final String LEADER = "10.0.0.1:2378";
  private static final String FORMER_NOTICE =
      "its manager is broken: this manager cannot connect to the leader's Raft port at"
          + " 10.0.0.1:2378. Check the firewall";

  @Test
  void shortageIsNamedByItsTrueCause() {
    Map<Throwable, Cause> causes =
        Map.of(
            new OutOfMemoryError("unable to create native thread: possibly out of memory"),
            Cause.NO_THREADS,
            new OutOfMemoryError("Cannot reserve 8388616 bytes of direct buffer memory"),
            Cause.NO_DIRECT_MEMORY,
            new OutOfMemoryError("Java heap space"),
            Cause.NO_HEAP,
            new FileSystemException("raft-meta.tmp", null, "Too many open files"),
            Cause.NO_DESCRIPTORS);

    causes.forEach((failure, cause) ->
        assertThat(Trouble.ofShortage(new IllegalStateException(failure), "it has stopped"))
            .map(Trouble::cause)
            .contains(cause));
    assertThat(Trouble.ofShortage(new IOException("Input/output error"), "")).isEmpty();
  }

  @Test
  void noticeKeepsTheSentenceForOlderNodesButDoesNotDependOnIt() {
    Trouble trouble =
        new Trouble(Cause.LEADER_UNREACHABLE, FormerTroubleTexts.cannotConnectTo(LEADER));
    NodeDescription sent =
        BrokenNotice.add(NodeDescription.UNKNOWN.withFeatureLevel(9), trouble, LEADER);
    assertThat(sent.trouble()).isEqualTo(FORMER_NOTICE);

    NodeDescription reworded = sent.withTrouble("other words");
    assertThat(BrokenNotice.isIn(reworded)).isTrue();
    assertThat(BrokenNotice.cannotReach(reworded, LEADER)).isTrue();
    assertThat(BrokenNotice.cannotReach(reworded, "10.0.0.2:2378")).isFalse();
  }

  @Test
  void sentenceCountsOnlyFromAnOlderNode() {
    NodeDescription words = NodeDescription.UNKNOWN.withTrouble(FORMER_NOTICE);

    assertThat(BrokenNotice.isIn(words.withFeatureLevel(8))).isTrue();
    assertThat(BrokenNotice.cannotReach(words.withFeatureLevel(8), LEADER)).isTrue();
    assertThat(BrokenNotice.isIn(words.withFeatureLevel(9))).isFalse();
    assertThat(BrokenNotice.cannotReach(words.withFeatureLevel(9), LEADER)).isFalse();
  }
}
