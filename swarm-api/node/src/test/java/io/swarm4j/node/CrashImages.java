package io.swarm4j.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ReferenceType;
import com.sun.jdi.VMDisconnectedException;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import io.swarm4j.testing.TestJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Runs a program under a debugger, and stops it before each sync, rename and deletion of a file.
 * Whenever the program's directory has changed, it is copied. Each copy, called an image, is what
 * killing the process at that step would have left, so the product needs no hooks for the test.
 */
final class CrashImages {
  private static final Map<String, List<String>> STEPS =
      Map.of(
          "java.nio.file.Files",
          List.of("move", "delete", "deleteIfExists"),
          "sun.nio.ch.FileChannelImpl",
          List.of("force"));

  private final Path directory;
  private final List<Path> images = new ArrayList<>();
  private Map<Path, Integer> last = Map.of();

  private CrashImages(Path directory) {
    this.directory = directory;
  }

  /** Runs the main class with the directory and the arguments, and returns the images in order. */
  static List<Path> of(Class<?> main, Path directory, List<String> arguments) throws Exception {
    ListeningConnector connector =
        Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(each -> each.transport().name().equals("dt_socket"))
            .findFirst()
            .orElseThrow();
    Map<String, Connector.Argument> socket = connector.defaultArguments();
    socket.get("localAddress").setValue("127.0.0.1");
    String port = connector.startListening(socket).replaceFirst(".*:", "");
    List<String> command =
        TestJvm.of(main)
            .options("-agentlib:jdwp=transport=dt_socket,address=127.0.0.1:" + port)
            .arguments(directory.toString())
            .arguments(arguments)
            .command();
    Path output = directory.resolveSibling("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    CrashImages recorded = new CrashImages(directory);
    try {
      recorded.follow(connector.accept(socket));
    } catch (VMDisconnectedException exited) {
      assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
      connector.stopListening(socket);
    }
    recorded.copyIfChanged();
    return recorded.images;
  }

  private void follow(VirtualMachine program) throws InterruptedException, IOException {
    for (String type : STEPS.keySet()) {
      program.classesByName(type).forEach(CrashImages::stopAtSteps);
      ClassPrepareRequest loaded = program.eventRequestManager().createClassPrepareRequest();
      loaded.addClassFilter(type);
      loaded.enable();
    }
    while (true) {
      EventSet events = program.eventQueue().remove();
      for (Event event : events) {
        if (event instanceof ClassPrepareEvent loaded) {
          stopAtSteps(loaded.referenceType());
        } else if (event instanceof BreakpointEvent) {
          copyIfChanged();
        }
      }
      events.resume();
    }
  }

  private static void stopAtSteps(ReferenceType type) {
    STEPS.get(type.name()).stream()
        .flatMap(name -> type.methodsByName(name).stream())
        .forEach(method ->
            type.virtualMachine()
                .eventRequestManager()
                .createBreakpointRequest(method.location())
                .enable());
  }

  private void copyIfChanged() throws IOException {
    Map<Path, byte[]> files = new TreeMap<>();
    Map<Path, Integer> checksums = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.toList()) {
        byte[] content = Files.isDirectory(file) ? null : Files.readAllBytes(file);
        CRC32C checksum = new CRC32C();
        checksum.update(content == null ? new byte[0] : content);
        files.put(directory.relativize(file), content);
        // A file that is about to be renamed adds no case that the next image does not have.
        if (!file.toString().matches(".*(\\.tmp|lock[^/]*|committed)")) {
          checksums.put(file, (int) checksum.getValue());
        }
      }
    } catch (NoSuchFileException | UncheckedIOException renamed) {
      return; // Another thread was inside a system call, so the next step gives the image.
    }
    if (!checksums.equals(last)) {
      last = checksums;
      Path image = directory.resolveSibling("image-" + images.size());
      for (Map.Entry<Path, byte[]> file : files.entrySet()) {
        if (file.getValue() == null) {
          Files.createDirectories(image.resolve(file.getKey()));
        } else {
          Files.write(image.resolve(file.getKey()), file.getValue());
        }
      }
      images.add(image);
    }
  }
}
