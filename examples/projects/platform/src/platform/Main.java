package platform;

import com.sun.net.httpserver.HttpServer;
import io.swarm4j.Admission;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.node.SwarmNode;
import java.io.IOException;
import java.net.*;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;

/**
 * Starts one of the platform's three processes. The arguments are {@code DATA_DIR LISTEN_ADDRESS
 * MEMBER,MEMBER,MEMBER API_PORT ROUTER_PORT}.
 */
public final class Main {
  public static void main(String[] args) throws IOException {
    serve(args, start(args, Shop.images()));
  }

  static SwarmNode start(String[] args, JvmImages images) {
    return SwarmNode.builder(Path.of(args[0]))
        .listen(args[1])
        .members(List.of(args[2].split(",")))
        .secret(System.getenv("PLATFORM_SECRET"))
        // Java tasks are not isolated from each other. Real tenants need containers.
        .images(images)
        .admission(Admission.restricted().exceptDefaultScope().onAnyRuntime())
        .start();
  }

  static void serve(String[] args, SwarmNode node) throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(node::close));
    node.whenMember().toCompletableFuture().join();
    Platform platform = new Platform(node.swarm());
    platform.control(Duration.ofSeconds(Long.getLong("platform.idle", 30)));

    InetAddress local = InetAddress.getLoopbackAddress();
    HttpServer api = HttpServer.create(new InetSocketAddress(local, Integer.parseInt(args[3])), 0);
    api.createContext("/", new Api(platform));
    api.setExecutor(Executors.newFixedThreadPool(16));
    api.start();
    System.out.println(
        "the API listens on port " + args[3] + ", and the apps are served on port " + args[4]);
    new Router(platform).serve(new ServerSocket(Integer.parseInt(args[4]), 0, local));
  }
}
