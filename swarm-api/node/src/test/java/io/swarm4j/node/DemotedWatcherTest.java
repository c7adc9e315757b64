package io.swarm4j.node;

import static io.swarm4j.Records.Codec.TEXT;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.swarm4j.model.Node.NodeRole;
import java.nio.file.Path;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
@Timeout(300)
class DemotedWatcherTest {
  @Test
  void aManagerThatJoinedByTokenWarnsThatItsDemotionEndsItsWatches(@TempDir Path root) {
    Logger logger = (Logger) LoggerFactory.getLogger("io.swarm4j.node");
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.list = new CopyOnWriteArrayList<>();
    log.start();
    logger.addAppender(log);
    try (TestNodes nodes = new TestNodes(root)) {
      SwarmNode first = nodes.manager();
      SwarmNode second = nodes.manager(first, "b");
      nodes.own(second.swarm().records("note", TEXT).watch((name, value) -> {}));

      ThreeMembers.eventually(
          () -> first.swarm().nodes().update("b", spec -> spec.withRole(NodeRole.WORKER)));

      TestCluster.await(
          () -> log.list.toString().contains("watches of records end"), () -> log.list);
    } finally {
      logger.detachAppender(log);
    }
  }
}
