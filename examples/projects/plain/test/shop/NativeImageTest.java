package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.File;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks that the GraalVM native-image hints in the network jar name only classes that exist. The
 * jar relocates Netty to another package, so the class names in Netty's hints must be relocated
 * too.
 */
class NativeImageTest {
  private static final String NETTY = "io.swarm4j.network.shaded.io.netty.";

  @Test
  void nativeImageHintsNameOnlyExistingClasses() throws Exception {
    URI network =
        Class.forName(NETTY + "channel.epoll.Native", false, NativeImageTest.class.getClassLoader())
            .getProtectionDomain()
            .getCodeSource()
            .getLocation()
            .toURI();
    Set<String> named = new TreeSet<>();
    Set<String> missing = new TreeSet<>();
    try (JarFile jar = new JarFile(new File(network))) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().startsWith("META-INF/native-image/") && !entry.isDirectory()) {
          byte[] text = jar.getInputStream(entry).readAllBytes();
          Matcher name =
              Pattern.compile("\\bio\\.[\\w.$]*netty[\\w.$]+")
                  .matcher(new String(text, StandardCharsets.UTF_8));
          while (name.find()) {
            named.add(name.group());
          }
        }
      }
      for (String name : named) {
        String path = name.replace('.', '/');
        if (jar.getEntry(path + ".class") == null && jar.getEntry(path + "/") == null) {
          missing.add(name);
        }
      }
    }
    assertFalse(named.isEmpty());
    assertEquals(Set.of(), missing);
  }
}
