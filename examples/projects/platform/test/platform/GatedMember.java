package platform;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmTask;
import io.swarm4j.model.Node;
import io.swarm4j.model.SwarmException;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;

/**
 * A platform process whose apps a test can block at each step of a release. For example, a task of
 * {@code shop:7} appends a line to the file {@code migrate-7} or {@code serve-7}, and then waits
 * for as long as {@code migrate-7.closed} or {@code serve-7.closed} exists.
 */
final class GatedMember {
  static final int VERSIONS = 500;

  public static void main(String[] args) throws IOException {
    Path gates = Path.of(args[0]).getParent();
    JvmImages.Builder images = JvmImages.builder();
    for (int i = 0; i < VERSIONS; i++) {
      int version = i;
      images.image("shop:" + version, task -> run(task, version, gates));
    }
    SwarmNode node = Main.start(args, images.build());
    new Thread(() -> answerTheTest(node)).start();
    Main.serve(args, node);
  }

  private static void run(JvmTask task, int version, Path gates) throws Exception {
    boolean migrates = task.args().contains("migrate");
    String step = (migrates ? "migrate-" : "serve-") + version;
    Files.writeString(gates.resolve(step), task.id() + "\n", CREATE, APPEND);
    while (Files.exists(gates.resolve(step + ".closed")) && !task.stopping()) {
      Thread.sleep(20);
    }
    if (!migrates) {
      Shop.serve(task, "shop:" + version);
    }
  }

  /**
   * Answers each line on standard input by printing whether this process is the leader. Halts the
   * process when the input ends, so that it does not outlive the test's JVM.
   */
  private static void answerTheTest(SwarmNode node) {
    for (Scanner in = new Scanner(System.in); in.hasNextLine(); in.nextLine()) {
      System.out.println("leads: " + leads(node));
    }
    Runtime.getRuntime().halt(0);
  }

  private static boolean leads(SwarmNode node) {
    try {
      Node self = node.swarm().view().node(node.id());
      return self != null && self.manager() != null && self.manager().leader();
    } catch (SwarmException noLeader) {
      return false;
    }
  }
}
