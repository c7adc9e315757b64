package io.swarm4j.programs.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;

/** Builds jars that contain the program {@link Listener}. */
final class Jars {
  private Jars() {}

  static Path listener(Path jar) throws IOException {
    return listener(jar, Listener.class.getName(), bytes -> {});
  }

  /**
   * Writes a jar with the class {@link Listener}.
   *
   * @param mainClass the main class in the manifest, or null for none
   * @param change modifies the bytes of the class file, for example to damage it
   */
  static Path listener(Path jar, String mainClass, Consumer<byte[]> change) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    if (mainClass != null) {
      manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, mainClass);
    }
    try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
        InputStream in = Listener.class.getResourceAsStream("Listener.class")) {
      byte[] bytes = in.readAllBytes();
      change.accept(bytes);
      out.putNextEntry(new ZipEntry(Listener.class.getName().replace('.', '/') + ".class"));
      out.write(bytes);
    }
    return jar;
  }
}
