package shop.orders;

import java.io.IOException;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.stereotype.Component;

/**
 * Generates order numbers that are unique across all replicas, by creating sequential nodes in
 * ZooKeeper.
 */
@Component
class OrderNumbers {
  private static final String PREFIX = "/order-";
  private static final int SESSION_MILLIS = 6_000;
  private static final int ATTEMPTS = 20;

  private final String ensemble;
  private ZooKeeper session;

  OrderNumbers(@Value("${shop.zookeeper}") String ensemble) {
    this.ensemble = ensemble;
  }

  long next() throws IOException, InterruptedException, KeeperException {
    for (int attempt = 1; ; attempt++) {
      try {
        String path =
            session()
                .create(
                    PREFIX,
                    new byte[0],
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT_SEQUENTIAL);
        return Long.parseLong(path.substring(PREFIX.length()));
      } catch (KeeperException.ConnectionLossException
          | KeeperException.SessionExpiredException electing) {
        if (attempt == ATTEMPTS) {
          throw electing;
        }
      }
    }
  }

  private synchronized ZooKeeper session() throws IOException {
    if (session == null || !session.getState().isAlive()) {
      session = new ZooKeeper(ensemble, SESSION_MILLIS, event -> {});
    }
    return session;
  }
}
