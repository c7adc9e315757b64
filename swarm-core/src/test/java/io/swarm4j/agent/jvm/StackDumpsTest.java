package io.swarm4j.agent.jvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class StackDumpsTest {
  @Test
  void callersThatWaitShareOneDump() throws Exception {
    StackDumps dumps = new StackDumps();
    List<String> seen = new CopyOnWriteArrayList<>();
    Runnable dumpItself =
        () -> {
          Thread own = Thread.currentThread();
          seen.add(dumps.of(List.of(own)).get(own.threadId()).getThreadName());
        };
    List<Thread> callers =
        IntStream.range(0, 200).mapToObj(i -> new Thread(dumpItself, "caller" + i)).toList();

    callers.forEach(Thread::start);
    for (Thread caller : callers) {
      caller.join();
    }

    assertThat(seen).hasSize(200).doesNotHaveDuplicates();
    assertThat(dumps.count()).isLessThan(200);
  }
}
