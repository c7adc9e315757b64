package io.swarm4j.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.swarm4j.Swarm;
import io.swarm4j.model.SwarmException;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the errors that an application gets if a library that the Engine API needs is too old or
 * missing.
 */
@Tag("slow")
@Tag("jvms")
class UnfitLibraryTest {

  @ParameterizedTest
  @CsvSource({
    "io.netty.channel.WriteBufferWaterMark, does not run with Netty 4., io.netty:netty-bom",
    "io.netty., does not run without Netty, io.netty:netty-bom",
    "com.fasterxml.jackson., cannot load a class of one of its dependencies, io.swarm4j:swarm-engine"
  })
  void theStartNamesTheLibraryAndTheRemedy(String missing, String fault, String remedy)
      throws Exception {
    try (URLClassLoader application = new Application(missing)) {
      Callable<?> program =
          (Callable<?>)
              application.loadClass(Program.class.getName()).getConstructor().newInstance();

      assertThat((String) program.call()).startsWith("the Engine API " + fault).contains(remedy);
    }
  }

  /** The application under test, which is loaded by its own class loader. */
  public static final class Program implements Callable<String> {
    @Override
    public String call() throws IOException {
      try (Swarm swarm = Swarm.builder().network(false).start();
          EngineApi api =
              EngineApi.of(swarm, "m1").openTcp(new InetSocketAddress("127.0.0.1", 0)).start()) {
        return "started on " + api.hosts();
      } catch (SwarmException refused) {
        return String.valueOf(refused.getMessage());
      }
    }
  }

  /** A class loader for the test class path that hides all classes with a given name prefix. */
  private static final class Application extends URLClassLoader {
    private final String missing;

    Application(String missing) throws MalformedURLException {
      super(classPath(), ClassLoader.getPlatformClassLoader());
      this.missing = missing;
    }

    private static URL[] classPath() throws MalformedURLException {
      List<URL> places = new ArrayList<>();
      for (String place : System.getProperty("java.class.path").split(File.pathSeparator)) {
        places.add(new File(place).toURI().toURL());
      }
      return places.toArray(URL[]::new);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith(missing)) {
        throw new ClassNotFoundException(name);
      }
      return super.findClass(name);
    }
  }
}
