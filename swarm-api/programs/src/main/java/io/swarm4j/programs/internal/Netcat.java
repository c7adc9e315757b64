package io.swarm4j.programs.internal;

import io.swarm4j.StandIn;
import io.swarm4j.internal.runtime.ProgramSpec;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Supplies the client mode of {@code nc} on machines that lack it. Compose files often wait for a
 * port with a loop around {@code nc -z}, which would never end there.
 */
final class Netcat {
  private static final String SCRIPT =
      """
      command -v nc > /dev/null && exec nc "$@"
      words=() scan= OPTIND=1
      while [ $OPTIND -le $# ]; do
        if getopts :zvnN4w:q: option; then
          [ "$option" = z ] && scan=1
          [ "$option" = '?' ] && words=(- - -)
        else
          words+=("${!OPTIND}") && shift $OPTIND && OPTIND=1
        fi
      done
      if [ ${#words[@]} != 2 ]; then
        echo 'nc is not installed, and its substitute supports only nc [-z] HOST PORT; install netcat' >&2
        exit 2
      fi
      { exec 3<> "/dev/tcp/${words[0]}/${words[1]}"; } 2> /dev/null || exit 1
      [ "$scan" ] || { cat >&3; cat <&3; }
      """;

  private Netcat() {}

  /**
   * Adds a bash implementation of the command {@code nc} to each program that does not define one.
   * Returns the programs unchanged if the machine has {@code nc} or lacks bash.
   */
  static Map<String, ProgramSpec> addedTo(Map<String, ProgramSpec> programs) {
    Optional<Path> bash = StandIn.find("bash", List.of());
    if (bash.isEmpty() || StandIn.find("nc", List.of()).isPresent()) {
      return programs;
    }
    ProgramSpec nc =
        ProgramSpec.of(
            ProgramSpec.Kind.COMMAND, List.of("" + bash.get(), "-c", SCRIPT, "nc"), null);
    Map<String, ProgramSpec> all = new HashMap<>(programs);
    all.replaceAll((_, program) -> {
      Map<String, ProgramSpec> commands = new HashMap<>(program.commands());
      commands.putIfAbsent("nc", nc);
      return program.withCommands(commands);
    });
    return all;
  }
}
