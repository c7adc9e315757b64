package io.swarm4j.os.internal;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;

/** Reads the versions that Maven has recorded in the jars on the class path. */
public final class JarVersions {
  private JarVersions() {}

  /**
   * Returns each version of an artifact that the loader finds. A repackaged jar may record none.
   */
  public static Set<String> of(String group, String artifact, ClassLoader loader) {
    Set<String> versions = new TreeSet<>();
    String file = "META-INF/maven/" + group + "/" + artifact + "/pom.properties";
    try {
      for (URL place : Collections.list(loader.getResources(file))) {
        Properties properties = new Properties();
        try (InputStream in = place.openStream()) {
          properties.load(in);
        }
        versions.add(properties.getProperty("version", "unknown"));
      }
    } catch (IOException unreadable) {
      // Unreadable metadata only leaves the version unknown. The classes may still work.
      return versions;
    }
    return versions;
  }
}
