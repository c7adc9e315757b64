package io.swarm4j.docker.internal.container;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.github.dockerjava.api.command.InspectExecResponse;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.Transports;
import io.swarm4j.os.internal.MarkedProcesses;
import io.swarm4j.os.internal.ProcessStat;
import io.swarm4j.time.internal.Times;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Kills a command in a container together with its children, for which the Engine API has no call.
 *
 * <p>The command's processes are its first process, those that have its marker in their
 * environment, and those whose parent or session leader is such a process. The task's own processes
 * are none of these. A shell in the container kills them, as the command's user. If that fails,
 * this JVM kills them itself, which needs root on the engine's machine. Only on that machine can
 * this JVM identify a first process that has cleared its environment. The methods block.
 *
 * @param exec the engine's id of the command
 * @param marker a variable with its value, which only this command has
 */
record CommandKiller(
    EngineConnection engine, String container, String exec, String marker, @Nullable String user) {
  private static final long POLL_MILLIS = 20;
  private static final int POLLS = 250;

  /** After a broken connection, the pool can hold further connections that are broken too. */
  private static final int ATTEMPTS = 3;

  private static final int NOT_PERMITTED = 1;
  private static final int NONE_FOUND = 3;

  /**
   * Uses only the shell's built-in commands. It suspends all processes before it kills any, so that
   * none can fork or see the end of a pipe.
   */
  private static final String SCRIPT =
      """
      marker=$1 first=$2 found=' ' more=yes status=0
      while [ -n "$more" ]; do
        more=
        for folder in /proc/[0-9]*; do
          pid=${folder#/proc/} own=
          case "$found" in *" $pid "*) continue ;; esac
          read -r line < "$folder/stat" || continue
          set -- ${line##*) }
          [ "$pid" != "$first" ] || own=yes
          case "$found" in *" $2 "* | *" $4 "*) own=yes ;; esac
          while read -r line || [ -n "$line" ]; do
            case "$line" in *"$marker"*) own=yes ;; esac
            line=
          done < "$folder/environ"
          [ -n "$own" ] || continue
          kill -STOP "$pid" && more=yes || [ ! -e "$folder" ] || status=1
          found="$found$pid "
        done
      done 2> /dev/null
      [ "$found" != ' ' ] || exit 3
      kill -KILL $found 2> /dev/null
      exit $status
      """;

  /** Kills the command unless it has ended, and returns why it may still be running. */
  Optional<String> kill() throws InterruptedException {
    for (int attempt = 1; ; attempt++) {
      try {
        return tryToKill();
      } catch (RuntimeException unreachable) {
        if (attempt == ATTEMPTS) {
          return Optional.of(EngineFailures.text(unreachable));
        }
      }
    }
  }

  private Optional<String> tryToKill() throws InterruptedException {
    InspectExecResponse state = await(exec, each -> hasEnded(each) || pid(each) > 0);
    if (hasEnded(state)) {
      return Optional.empty();
    }
    String obstacle = killInContainer(pidInContainer(pid(state)));
    boolean killed = obstacle.isEmpty() || killFromHost(pid(state));
    if (!killed) {
      return hasEnded(inspect(exec)) ? Optional.empty() : Optional.of(obstacle);
    }
    return hasEnded(await(exec, CommandKiller::hasEnded))
        ? Optional.empty()
        : Optional.of("the command has not ended after its kill signal");
  }

  /**
   * A local socket may lead to another machine, so the process must be in the container's cgroup.
   */
  private boolean isOnThisMachine(long pid) {
    return Transports.isLocal(engine.address())
        && MarkedProcesses.read(pid, "cgroup").contains(container);
  }

  /**
   * Returns the id that a process has inside the container, or an empty string if it is unknown.
   */
  private String pidInContainer(long pid) {
    return (isOnThisMachine(pid) ? MarkedProcesses.read(pid, "status") : "")
        .lines()
        .filter(line -> line.startsWith("NSpid:"))
        .map(line -> line.substring(line.lastIndexOf('\t') + 1))
        .findFirst()
        .orElse("");
  }

  /** Runs the script, and returns why it has failed, or an empty string. */
  private String killInContainer(String first) throws InterruptedException {
    ObjectNode request =
        JsonNodeFactory.instance
            .objectNode()
            .put("User", Objects.requireNonNullElse(user, ""))
            .put("WorkingDir", "/");
    request.putArray("Cmd").add("sh").add("-c").add(SCRIPT).add("sh").add(marker).add(first);
    EngineConnection.Answer created = engine.post("/containers/" + container + "/exec", request);
    if (created.status() >= 300) {
      return "the engine starts no shell to kill it: " + created.json().path("message").asText();
    }
    String shell = created.json().path("Id").asText();
    EngineConnection.Answer started =
        engine.post(
            "/exec/" + shell + "/start", JsonNodeFactory.instance.objectNode().put("Detach", true));
    Long code =
        started.status() >= 300 ? null : await(shell, CommandKiller::hasEnded).getExitCodeLong();
    if (code != null && code == NONE_FOUND) {
      return "its processes cannot be found, because it has cleared its environment";
    } else if (code == null || code > NOT_PERMITTED) {
      return "the container cannot run a shell to kill it";
    }
    return code == 0 ? "" : "it has a process that its user may not kill";
  }

  /** Kills the processes by their ids on this machine, and returns whether that has worked. */
  private boolean killFromHost(long pid) {
    Set<Long> found = new HashSet<>(Set.of(pid));
    if (!isOnThisMachine(pid)) {
      return false;
    }
    Set<Long> killed = new HashSet<>();
    while (true) {
      List<ProcessHandle> all =
          ProcessHandle.allProcesses()
              .filter(each -> MarkedProcesses.read(each.pid(), "cgroup").contains(container))
              .toList();
      int known;
      do {
        known = found.size();
        all.stream()
            .map(ProcessHandle::pid)
            .filter(each -> belongs(each, found))
            .toList()
            .forEach(found::add);
      } while (found.size() > known);
      // The last process of a pipeline is the youngest, and must not see the end of its input.
      List<ProcessHandle> victims =
          all.stream()
              .filter(each -> found.contains(each.pid()) && killed.add(each.pid()))
              .sorted(Comparator.reverseOrder())
              .toList();
      if (victims.isEmpty()) {
        return true;
      }
      if (victims.stream().filter(each -> !each.destroyForcibly() && each.isAlive()).count() > 0) {
        return false;
      }
    }
  }

  private boolean belongs(long pid, Set<Long> found) {
    return ProcessStat.of(pid)
            .filter(stat -> found.contains(stat.parent()) || found.contains(stat.session()))
            .isPresent()
        || MarkedProcesses.read(pid, "environ").contains(marker);
  }

  private InspectExecResponse inspect(String id) {
    return engine.calls().inspectExecCmd(id).exec();
  }

  /**
   * Polls the state of a command for about five seconds, and returns the first state that is
   * wanted, or else the last.
   */
  private InspectExecResponse await(String id, Predicate<InspectExecResponse> wanted)
      throws InterruptedException {
    InspectExecResponse state = inspect(id);
    for (int poll = 0; poll < POLLS && !wanted.test(state); poll++) {
      Times.sleep(POLL_MILLIS);
      state = inspect(id);
    }
    return state;
  }

  private static long pid(InspectExecResponse state) {
    return Objects.requireNonNullElse(state.getPidLong(), 0L);
  }

  static boolean hasEnded(InspectExecResponse state) {
    return !Boolean.TRUE.equals(state.isRunning()) && state.getExitCodeLong() != null;
  }
}
