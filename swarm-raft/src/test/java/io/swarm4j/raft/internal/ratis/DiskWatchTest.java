package io.swarm4j.raft.internal.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.raft.internal.ratis.DiskWatch.Written;
import io.swarm4j.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskWatchTest implements DiskWatch.Member, DiskWatch.Findings {

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final VirtualTime time = new VirtualTime(1);
  private final List<String> found = new ArrayList<>();
  private long index;
  private boolean pending;
  private boolean othersWrite = true;

  @BeforeEach
  void begin() {
    var _ = new DiskWatch(this, TIMEOUT, time.newLoop("disk"), this);
  }

  @Test
  void aWriteAfterALongRestGetsTheWholeTimeout() {
    time.advance(Duration.ofMinutes(1));
    pending = true;
    time.advance(TIMEOUT);
    assertThat(found).isEmpty();

    time.advance(TIMEOUT.dividedBy(6));
    assertThat(found).containsExactly("stalled", "overtaken");
  }

  @Test
  void aDiskThatAlwaysHasWorkAndMakesProgressIsNotStalled() {
    pending = true;
    for (; index < 20; index++) {
      time.advance(TIMEOUT.minusMillis(1));
    }
    assertThat(found).isEmpty();
  }

  @Test
  void aLeaderStaysUntilTheOthersCanDoBetter() {
    pending = true;
    othersWrite = false;
    time.advance(Duration.ofMinutes(1));
    assertThat(found).containsExactly("stalled");

    othersWrite = true;
    time.advance(TIMEOUT.dividedBy(6));
    index++;
    time.advance(TIMEOUT);
    assertThat(found).containsExactly("stalled", "overtaken", "recovered");
  }

  @Override
  public Written written() {
    return new Written(index, 1);
  }

  @Override
  public boolean hasMoreThan(Written written) {
    return pending;
  }

  @Override
  public Optional<String> successor(Written written) {
    return othersWrite ? Optional.of("b") : Optional.empty();
  }

  @Override
  public void stalled() {
    found.add("stalled");
  }

  @Override
  public void overtaken(String successor) {
    found.add("overtaken");
  }

  @Override
  public void recovered() {
    found.add("recovered");
  }
}
