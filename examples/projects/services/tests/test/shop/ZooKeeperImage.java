package shop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/**
 * Imitates the entrypoint of the ZooKeeper image. It writes {@code myid} and {@code zoo.cfg} from
 * environment variables, and then starts the server.
 */
public final class ZooKeeperImage {
  private ZooKeeperImage() {}

  public static void main(String[] args) throws IOException {
    Path data = Files.createDirectories(Path.of("data").toAbsolutePath());
    Files.writeString(data.resolve("myid"), System.getenv("ZOO_MY_ID"));
    List<String> settings = new ArrayList<>(List.of(System.getenv("ZOO_SERVERS").split(" ")));
    settings.addAll(
        List.of(
            "dataDir=" + data,
            "tickTime=" + System.getenv("ZOO_TICK_TIME"),
            "initLimit=10",
            "syncLimit=3",
            "admin.enableServer=false"));
    QuorumPeerMain.main(new String[] {Files.write(Path.of("zoo.cfg"), settings).toString()});
  }
}
