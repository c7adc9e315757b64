package io.swarm4j.examples.faults;

import io.swarm4j.sim.registers.Operation;
import io.swarm4j.sim.registers.Operation.Result;
import io.swarm4j.sim.registers.RegisterClient;
import java.util.List;
import java.util.concurrent.CompletionException;

/**
 * Encodes register calls and their results as text lines, which a {@link FaultRun} exchanges with
 * its manager processes.
 */
final class RegisterCalls {
  /**
   * The prefix of a manager process's reply when a test call has failed with an unexpected
   * exception. Such a failure must never occur, unlike a rejection or an unknown outcome.
   */
  static final String UNEXPECTED = "OK unexpected";

  private RegisterCalls() {}

  static String command(Operation call) {
    return "call "
        + call.kind()
        + " "
        + call.name()
        + " "
        + call.type()
        + " "
        + call.value()
        + " "
        + text(call.seen());
  }

  /**
   * Parses a command, performs its call, and returns the encoded result. This method runs in the
   * manager's process.
   */
  static String perform(RegisterClient manager, List<String> words) {
    Operation call =
        new Operation(
            Operation.Kind.valueOf(words.get(1)),
            words.get(2),
            Operation.Type.valueOf(words.get(3)),
            Integer.parseInt(words.get(4)),
            parse(words.subList(5, 8)));
    try {
      return text(manager.perform(call).toCompletableFuture().join());
    } catch (CompletionException failure) {
      return "unexpected " + String.valueOf(failure.getCause()).replace('\n', ' ');
    }
  }

  /**
   * Parses a manager's answer. Any error, including the exit of the process, yields an unknown
   * outcome.
   */
  static Result result(String answer) {
    return answer.startsWith("OK") && !answer.startsWith(UNEXPECTED)
        ? parse(List.of(answer.split(" ")).subList(1, 4))
        : Result.UNKNOWN;
  }

  private static String text(Result result) {
    return result.status() + " " + result.value() + " " + result.version();
  }

  private static Result parse(List<String> words) {
    return new Result(
        Operation.Status.valueOf(words.get(0)),
        Integer.parseInt(words.get(1)),
        Long.parseLong(words.get(2)));
  }
}
