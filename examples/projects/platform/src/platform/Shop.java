package platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmTask;

/** A sample tenant app in three versions. The migration of version 3 always fails. */
final class Shop {
  static JvmImages images() {
    return JvmImages.builder()
        .image("shop:1", task -> run(task, 1))
        .image("shop:2", task -> run(task, 2))
        .image("shop:3", task -> run(task, 3))
        .build();
  }

  private static void run(JvmTask task, int version) throws Exception {
    if (task.args().contains("migrate")) {
      Thread.sleep(2000);
      task.exit(version == 3 ? 1 : 0);
    } else {
      serve(task, "shop:" + version);
    }
  }

  static void serve(JvmTask task, String text) throws Exception {
    task.serve(
        Platform.APP_PORT,
        client -> {
          Router.head(client.getInputStream());
          client.getOutputStream().write(("HTTP/1.0 200 OK\r\n\r\n" + text + "\n").getBytes(UTF_8));
        });
    task.awaitStop();
  }
}
