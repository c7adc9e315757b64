package io.swarm4j.server;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/** A step of the build: copies the jar of the program into the form that Java starts fastest. */
final class ProgramJar {
  /** Where nearly all lambdas of a start are. */
  private static final Pattern DESUGARED =
      Pattern.compile(
          "(io/swarm4j/(?!network/shaded/)|org/apache/ratis/(?!thirdparty/|proto/)"
              + "|io/micrometer/|io/prometheus/(?!metrics/shaded/)).*\\.class");

  /** Of the libraries that a start uses, the one whose format is too old for an archive. */
  private static final Pattern OLD = Pattern.compile("picocli/.*\\.class");

  /** Native libraries, which each start copies to files. */
  private static final Pattern UNPACKED = Pattern.compile("META-INF/native/.*\\.so");

  private ProgramJar() {}

  public static void main(String[] fromAndTo) throws IOException {
    Map<String, byte[]> files = new LinkedHashMap<>();
    LocalDateTime built;
    try (ZipFile in = new ZipFile(fromAndTo[0])) {
      built = in.entries().nextElement().getTimeLocal();
      for (ZipEntry entry : Collections.list(in.entries())) {
        if (!entry.isDirectory()) {
          files.put(entry.getName(), in.getInputStream(entry).readAllBytes());
        }
      }
    }
    files.replaceAll(
        (name, file) -> OLD.matcher(name).matches() ? ArchivableClasses.renewed(file) : file);
    WithoutJmx.applyTo(files);
    files.putAll(
        Desugaring.of(
            files.keySet().stream().filter(DESUGARED.asMatchPredicate()).map(files::get).toList()));
    write(files, built, Path.of(fromAndTo[1]));
  }

  private static void write(Map<String, byte[]> files, LocalDateTime time, Path jar)
      throws IOException {
    try (ZipOutputStream out =
        new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(jar)))) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        ZipEntry entry = new ZipEntry(file.getKey());
        entry.setTimeLocal(time);
        out.setLevel(
            UNPACKED.matcher(file.getKey()).matches()
                ? Deflater.NO_COMPRESSION
                : Deflater.DEFAULT_COMPRESSION);
        out.putNextEntry(entry);
        out.write(file.getValue());
      }
    }
  }
}
