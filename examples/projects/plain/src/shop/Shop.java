package shop;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.Swarm;
import io.swarm4j.agent.jvm.JvmImage;
import io.swarm4j.model.NetworkSpec;
import io.swarm4j.model.ServiceSpec;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;

public class Shop {
  public static void main(String[] args) throws Exception {
    JvmImage stock =
        task -> {
          task.serve(3000, client -> client.getOutputStream().write("12 left".getBytes(UTF_8)));
          task.awaitStop();
        };
    JvmImage shop =
        task -> {
          task.serve(
              3000,
              client -> {
                try (Socket server = task.connect("stock", 3000)) {
                  server.getInputStream().transferTo(client.getOutputStream());
                }
              });
          task.awaitStop();
        };

    try (Swarm swarm =
        Swarm.builder()
            .image("stock", stock, image -> image.expose(3000))
            .image("shop", shop)
            .start()) {
      swarm.networks().create(NetworkSpec.overlay("back"));
      ServiceSpec called = ServiceSpec.of("stock", "stock").withNetwork("back");
      ServiceSpec caller = ServiceSpec.of("shop", "shop").withNetwork("back").withPort(7000, 3000);
      swarm.services().create(called);
      swarm.services().create(caller);
      swarm.services().awaitConverged("stock", Duration.ofSeconds(30));
      swarm.services().awaitConverged("shop", Duration.ofSeconds(30));
      URI uri = swarm.services().uri("shop", 7000);
      try (Socket client = new Socket(uri.getHost(), uri.getPort())) {
        System.out.println(new String(client.getInputStream().readAllBytes(), UTF_8));
      }
    }
  }
}
