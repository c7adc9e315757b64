package io.swarm4j.agent.internal.protocol;

import io.swarm4j.agent.TerminalSize;

/**
 * A message from a manager to a node within a task stream. Every stream begins with {@link Open}.
 *
 * <p>Both directions use credit-based flow control. {@link Open} and {@link Credit} grant the node
 * credit for output, in bytes, and each log line costs {@link FromTask#LINE_COST} in addition to
 * its length. The manager starts with {@link #FIRST_INPUT_CREDIT} for input, and {@link
 * FromTask.InputCredit} grants more. A sender that has any credit left may exceed it with its last
 * message.
 */
public sealed interface ToTask {

  /**
   * The number of input bytes that the manager may send before it receives the first {@link
   * FromTask.InputCredit}.
   */
  int FIRST_INPUT_CREDIT = 64 * 1024;

  /**
   * Opens a stream for a request, and grants the node its initial flow-control credit for output.
   */
  record Open(TaskRequest request, long credit) implements ToTask {}

  /** Allows the node to send the given number of additional output bytes. */
  record Credit(long bytes) implements ToTask {}

  /** A chunk of input for the command, task or connection. */
  record Input(byte[] bytes) implements ToTask {}

  /** Signals the end of the input. */
  record InputEnd() implements ToTask {}

  /** Changes the size of the command's or task's terminal. */
  record Resize(TerminalSize size) implements ToTask {}

  /**
   * Cancels the stream because the client has gone away. A log reading stops and a command is
   * killed, but an attached task keeps running.
   */
  record Cancel() implements ToTask {}

  /**
   * Stops a command, and keeps its stream open. The stream then ends with an exit code if the
   * command has stopped, and with a failure if it may still be running.
   */
  record Interrupt() implements ToTask {}
}
