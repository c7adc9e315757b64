package io.swarm4j.programs.internal;

import io.swarm4j.programs.internal.agent.Premain;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;

/**
 * Builds the jar of the Java agent for a given JDK, and caches it for the lifetime of this JVM. The
 * agent's classes are read as resources, so they may be in a jar, a folder or a nested jar.
 * Thread-safe; methods block.
 */
final class AgentJars {
  /** The oldest Java version on which the agent's classes run. */
  private static final int OLDEST = 17;

  /** The offset of the major version in a class file. */
  private static final int MAJOR_VERSION = 6;

  private static final List<String> CLASSES =
      List.of(
          "Addresses",
          "Datagrams",
          "Datagrams$Answer",
          "Datagrams$Destination",
          "Names",
          "Natives",
          "NoNativeTransports",
          "Parent",
          "Premain",
          "Settings",
          "Sockets");

  /**
   * The agent jars that have been built, keyed by Java home. A jar depends only on the JDK, and
   * building it takes about as long as starting a JVM.
   */
  private static final Map<Path, byte[]> JARS_BY_JAVA_HOME = new HashMap<>();

  private AgentJars() {}

  /**
   * Returns the content of the agent's jar for the JDK in the given folder.
   *
   * @throws IOException if the agent does not support that JDK; the message gives the reason
   */
  static synchronized byte[] forJdk(Path home) throws IOException {
    byte[] jar = JARS_BY_JAVA_HOME.get(home);
    if (jar == null) {
      jar = pack(instrument(home));
      JARS_BY_JAVA_HOME.put(home, jar);
    }
    return jar;
  }

  private static Map<String, byte[]> instrument(Path home) throws IOException {
    URI jrt = URI.create("jrt:/");
    try {
      if (home.equals(JavaCommand.OWN_HOME)) {
        return instrument(FileSystems.getFileSystem(jrt));
      }
      if (!Files.exists(home.resolve("lib/jrt-fs.jar"))) {
        throw new IOException("the agent needs Java " + OLDEST + " or later");
      }
      try (FileSystem image = FileSystems.newFileSystem(jrt, Map.of("java.home", "" + home))) {
        return instrument(image);
      }
    } catch (RuntimeException unknown) {
      throw new IOException(
          "the agent does not support this JDK: " + unknown.getMessage(), unknown);
    }
  }

  private static Map<String, byte[]> instrument(FileSystem image) throws IOException {
    if (!Files.isDirectory(image.getPath("/modules/java.instrument"))) {
      throw new IOException("the agent needs the module java.instrument");
    }
    Path classes = image.getPath("/modules/java.base");
    byte[] object = Files.readAllBytes(classes.resolve("java/lang/Object.class"));
    int version = ByteBuffer.wrap(object).getShort(MAJOR_VERSION) - ProgramTask.CLASS_FILE_OFFSET;
    if (version < OLDEST) {
      throw new IOException("the agent needs Java " + OLDEST + " or later, not " + version);
    }
    return CallSites.instrument(classes);
  }

  private static byte[] pack(Map<String, byte[]> ofJdk) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", Premain.class.getName());
    manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (JarOutputStream jar = new JarOutputStream(bytes, manifest)) {
      jar.setLevel(Deflater.NO_COMPRESSION);
      for (String name : CLASSES) {
        try (InputStream in = Premain.class.getResourceAsStream(name + ".class")) {
          if (in == null) {
            throw new IOException("the agent's class " + name + " is not on the class path");
          }
          String folder = Premain.class.getPackageName().replace('.', '/');
          jar.putNextEntry(new ZipEntry(folder + "/" + name + ".class"));
          in.transferTo(jar);
        }
      }
      for (Map.Entry<String, byte[]> entry : ofJdk.entrySet()) {
        jar.putNextEntry(new ZipEntry(entry.getKey()));
        jar.write(entry.getValue());
      }
    }
    return bytes.toByteArray();
  }
}
