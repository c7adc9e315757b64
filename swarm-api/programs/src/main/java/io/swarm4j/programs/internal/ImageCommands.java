package io.swarm4j.programs.internal;

import io.swarm4j.internal.runtime.ProgramSpec;
import io.swarm4j.internal.runtime.ProgramSpec.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Provides the additional commands of an image, such as {@code pg_isready}, as shell scripts in a
 * task's folder. Methods may block on file I/O.
 */
record ImageCommands(Map<String, ProgramSpec> commands, Path folder) {
  boolean hasJava() {
    return commands.values().stream().anyMatch(command -> command.kind() != Kind.COMMAND);
  }

  /**
   * Returns the wrapper scripts of the image's additional commands, keyed by command name. Only
   * commands whose name is an absolute path are included.
   */
  Map<String, Path> places() {
    Map<String, Path> places = new HashMap<>();
    commands.keySet().stream()
        .filter(name -> name.startsWith("/"))
        .forEach(name -> places.put(name, script(name)));
    return places;
  }

  /** Returns the folder of the scripts, which is added to the task's {@code PATH}. */
  Path bin() {
    return folder.resolve("bin");
  }

  private Path script(String name) {
    return bin().resolve(Invocation.fileName(name));
  }

  /**
   * Writes a shell script for each additional command that the image provides, such as {@code
   * pg_isready}.
   *
   * @param searchPath the {@code PATH} that the scripts use, which must not contain the scripts'
   *     own folder
   * @param expand replaces the placeholders in arguments and variables
   */
  void write(Path temporary, String searchPath, UnaryOperator<String> expand) throws IOException {
    for (Map.Entry<String, ProgramSpec> entry : commands.entrySet()) {
      ProgramSpec command = entry.getValue();
      List<String> words = new ArrayList<>(JavaCommand.words(command));
      words.replaceAll(expand);
      if (command.kind() != Kind.COMMAND) {
        words.addAll(1, JavaCommand.prepare(command, folder, temporary));
      }
      StringBuilder text = new StringBuilder("#!/bin/sh\n");
      new TreeMap<>(command.env())
          .forEach((name, value) ->
              text.append("printenv " + quoted(name) + " >/dev/null || export ")
                  .append(quoted(name + "=" + expand.apply(value)) + "\n"));
      text.append("[ $# -gt 0 ] || set -- " + line(command.args().stream().map(expand).toList()));
      // Makes the generated wrapper script reset PATH before it runs the real command. The task's
      // PATH includes the wrapper, which could otherwise call itself.
      text.append("\nPATH=" + quoted(searchPath) + "\nexec " + line(words) + " \"$@\"\n");
      Files.createDirectories(bin());
      Files.setPosixFilePermissions(
          Files.writeString(script(entry.getKey()), text),
          PosixFilePermissions.fromString("rwx------"));
    }
  }

  private static String line(List<String> words) {
    return words.stream().map(ImageCommands::quoted).collect(Collectors.joining(" "));
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
