package io.swarm4j.network.dataplane.kernel;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A long-lived nft process in one namespace, which spares each small change the start of a process.
 * Blocks; not thread-safe.
 */
final class NftSession implements NftChanges {
  private static final Logger log = LoggerFactory.getLogger(NftSession.class);

  /** Asks for something known, whose answer marks the end of what was said before. */
  private static final String MARK = "describe tcp dport\n";

  private static final String MARKED = "payload expression";

  /** Begins each error. All else is no error: GNU readline prints prompts and echoes the input. */
  private static final String ERROR = "Error:";

  /** GNU readline redraws the line for each character, in quadratic time. */
  private static final int MAX_LINE_LENGTH = 4000;

  private final List<String> command;
  private final Duration patience;
  private final NftChanges batch;
  private boolean interactive = true;
  private @Nullable Subprocess process;

  /**
   * Starts nothing yet.
   *
   * @param command starts nft in its interactive mode
   * @param batch for large changes, and for an nft that is built without that mode
   */
  NftSession(List<String> command, Duration patience, NftChanges batch) {
    this.command = command;
    this.patience = patience;
    this.batch = batch;
  }

  @Override
  public void apply(List<String> commands) {
    String line = String.join("; ", commands);
    Subprocess nft = line.length() <= MAX_LINE_LENGTH ? open() : null;
    if (nft == null) {
      batch.apply(commands);
      return;
    }
    String answer;
    try {
      answer = nft.ask(line + "\n" + MARK, MARKED, patience);
    } catch (IOException e) {
      close();
      throw new KernelException(
          "nft did not finish a change: " + ProcessCommands.shorten("" + e.getMessage()), e);
    }
    List<String> errors = answer.lines().filter(said -> said.contains(ERROR)).toList();
    if (!errors.isEmpty()) {
      String complaint = String.join("; ", errors) + " in: " + line;
      throw new KernelException("nft refused a change: " + ProcessCommands.shorten(complaint));
    }
  }

  /** The running process; null if nft has no interactive mode. */
  private @Nullable Subprocess open() {
    if (interactive && (process == null || !process.isAlive())) {
      process = ProcessCommands.start(command);
      try {
        process.ask(MARK, MARKED, patience);
      } catch (IOException e) {
        log.debug("each change starts an nft of its own: {}", e.getMessage());
        interactive = false;
        close();
      }
    }
    return process;
  }

  @Override
  public void close() {
    Subprocess open = process;
    process = null;
    if (open != null) {
      open.close();
    }
  }
}
