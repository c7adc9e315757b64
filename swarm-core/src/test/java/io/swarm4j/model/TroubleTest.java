package io.swarm4j.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.model.internal.BrokenNotice;
import io.swarm4j.model.internal.Trouble;
import io.swarm4j.model.internal.Trouble.Cause;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TroubleTest {
  private static final String LEADER = "10.0.0.1:2378";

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
  void noticeDoesNotDependOnItsWording() {
    Trouble trouble = new Trouble(Cause.LEADER_UNREACHABLE, "the leader is unreachable");
    NodeDescription sent = BrokenNotice.add(NodeDescription.UNKNOWN, trouble, LEADER);
    assertThat(sent.trouble()).isEqualTo("its manager is broken: the leader is unreachable");

    NodeDescription reworded = sent.withTrouble("other words");
    assertThat(BrokenNotice.isIn(reworded)).isTrue();
    assertThat(BrokenNotice.cannotReach(reworded, LEADER)).isTrue();
    assertThat(BrokenNotice.cannotReach(reworded, "10.0.0.2:2378")).isFalse();
  }
}
