package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Redeploys a member on its data directory, and lets its singleton run each time. */
class RedeploymentTest {
  private static final int REDEPLOYMENTS = 5;

  @TempDir Path root;
  private final Tomcat tomcat = new Tomcat();
  private final String address = freeAddress();
  private final List<WeakReference<ClassLoader>> loaders = new ArrayList<>();

  @Test
  void undeployedMembersLeaveNoThreadAndNoClassLoader() throws Exception {
    tomcat.setBaseDir(root.toString());
    tomcat.setAddDefaultWebXmlToWebapp(false);
    tomcat.getHost();
    tomcat.getServer().start(); // Starts no connector, because the test sends no requests.
    Set<Thread> threadsOfTomcat = Thread.getAllStackTraces().keySet();
    try {
      for (int round = 0; round <= REDEPLOYMENTS; round++) {
        deployAndUndeploy();
      }

      await(() -> threadsBeyond(threadsOfTomcat).isEmpty(), () -> threadsBeyond(threadsOfTomcat));
      assertEquals(1 + REDEPLOYMENTS, loaders.size());
      await(() -> loadersInMemory() == 0, () -> loadersInMemory() + " loaders in memory");
    } finally {
      tomcat.getServer().stop();
      tomcat.getServer().destroy();
    }
  }

  private void deployAndUndeploy() throws InterruptedException {
    StandardContext context = new StandardContext();
    context.setName("shop");
    context.setPath("/shop");
    context.setDocBase(Path.of("target/shop").toAbsolutePath().toString());
    context.addLifecycleListener(new Tomcat.FixContextListener());
    context.addApplicationListener("shop.Member");
    context.addParameter("data", root.resolve("data").toString());
    context.addParameter("members", address);
    context.addParameter("listen", address);
    context.addParameter("secret", "0f6b1c9e52d7483aa1e4c7b09d35f862");
    tomcat.getHost().addChild(context);
    assertTrue(context.getState().isAvailable());
    loaders.add(new WeakReference<>(context.getLoader().getClassLoader()));
    await(() -> context.getServletContext().getAttribute("token") != null, () -> "no singleton");
    tomcat.getHost().removeChild(context);
  }

  private static List<String> threadsBeyond(Set<Thread> known) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !known.contains(thread))
        .map(Thread::getName)
        .filter(name -> !name.matches("Catalina-utility.*|ForkJoinPool.*|process reaper.*"))
        .toList();
  }

  private long loadersInMemory() {
    System.gc();
    return loaders.stream().filter(loader -> !loader.refersTo(null)).count();
  }

  private static void await(BooleanSupplier condition, Supplier<Object> otherwise)
      throws InterruptedException {
    long end = System.nanoTime() + 120_000_000_000L;
    while (!condition.getAsBoolean()) {
      assertTrue(System.nanoTime() - end < 0, () -> "still " + otherwise.get());
      Thread.sleep(250);
    }
  }

  /** Returns an address with three free ports below the ephemeral range. */
  private static String freeAddress() {
    int port = ThreadLocalRandom.current().nextInt(10_000, 19_000);
    while (!(isFree(port) && isFree(port + 1) && isFree(port + 2))) {
      port += 3;
    }
    return "127.0.0.1:" + port;
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
