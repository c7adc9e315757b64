package io.swarm4j.junit;

import io.swarm4j.Program;
import io.swarm4j.compose.ComposeFile;
import io.swarm4j.internal.runtime.ProgramImages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/** Collects the programs that a {@link SwarmTest} and its compose file define as images. */
final class TestPrograms {
  private TestPrograms() {}

  /**
   * Returns the programs of a test by image name. A program in the annotation replaces the compose
   * file's program for the same image.
   */
  static Map<String, Program> of(SwarmTest test, Optional<StackFile> stack) {
    Map<String, Program> programs = new LinkedHashMap<>();
    stack.ifPresent(file -> programs.putAll(ComposeFile.programs(file.files(), file.options())));
    for (SwarmTest.Image image : test.images()) {
      programs.remove(image.name());
      Program program = program(image);
      programs.put(
          image.name(), image.ports().length == 0 ? program : program.withPorts(image.ports()));
    }
    return stack.map(file -> ProgramImages.byImage(file.stack(), programs)).orElse(programs);
  }

  private static Program program(SwarmTest.Image image) {
    List<Program> given = new ArrayList<>();
    if (!image.jar().isEmpty()) {
      given.add(Program.jar(Path.of(image.jar())));
    }
    if (image.main() != void.class) {
      given.add(Program.main(image.main()));
    }
    if (image.command().length > 0) {
      given.add(Program.command(image.command()));
    }
    if (!image.standIn().isEmpty()) {
      given.add(Program.standIn(image.standIn()));
    }
    if (given.size() != 1) {
      throw new ExtensionConfigurationException(
          "@Image(name = \""
              + image.name()
              + "\") names "
              + given.size()
              + " programs; give exactly one of jar, main, command and standIn");
    }
    return given.getFirst();
  }
}
