package io.swarm4j.network.internal.kernel;

import io.swarm4j.time.internal.Subprocess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A long-lived interactive nft process in one network namespace, which avoids starting a new
 * process for each small change. All methods block, and this class is not thread-safe.
 */
final class NftSession implements NftChanges {
  private static final Logger log = LoggerFactory.getLogger(NftSession.class);

  /**
   * A harmless nft command that is sent after each change to the ruleset. Its response is known in
   * advance, and marks the end of nft's output for that change.
   */
  private static final String MARK = "describe tcp dport\n";

  private static final String MARKED = "payload expression";

  /**
   * The text that marks an error in nft's output. Other output is not an error, because GNU
   * readline prints prompts and echoes the input.
   */
  private static final String ERROR = "Error:";

  /**
   * The longest change that is sent to the interactive process. GNU readline redraws the line for
   * each character, which takes quadratic time.
   */
  private static final int MAX_LINE_LENGTH = 4000;

  private final List<String> command;
  private final Duration timeout;
  private final NftChanges batch;
  private boolean interactive = true;
  private @Nullable Subprocess process;

  /**
   * Creates a session, which starts its process only when the first change is applied.
   *
   * @param command the command line that starts nft in interactive mode
   * @param batch the fallback for large changes, and for an nft that was built without interactive
   *     mode
   */
  NftSession(List<String> command, Duration timeout, NftChanges batch) {
    this.command = command;
    this.timeout = timeout;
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
      answer = nft.ask(line + "\n" + MARK, MARKED, timeout);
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

  /**
   * Returns the running nft process, starting it if necessary. Returns null if nft has no
   * interactive mode.
   */
  private @Nullable Subprocess open() {
    if (interactive && (process == null || !process.isAlive())) {
      process = ProcessCommands.start(command);
      try {
        process.ask(MARK, MARKED, timeout);
      } catch (IOException e) {
        log.debug(
            "the interactive mode of nft is not available, so each change will start a new nft"
                + " process: {}",
            e.getMessage());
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
