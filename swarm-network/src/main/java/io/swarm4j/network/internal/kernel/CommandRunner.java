package io.swarm4j.network.internal.kernel;

import java.util.List;

/** Runs external programs. All methods block. */
interface CommandRunner {

  /**
   * Runs a program, waits for it to exit, and returns its output.
   *
   * @param command the program and its arguments
   * @param input the text for the program's standard input
   * @throws KernelException if the program does not exist, times out, or exits with a non-zero code
   */
  String run(List<String> command, String input);

  /**
   * Returns an object that applies successive nftables changes in one network namespace. By default
   * each change starts a new nft process.
   */
  default NftChanges nft(NetworkNamespace where) {
    return changes -> run(where.command("nft", "-f", "-"), String.join("\n", changes) + "\n");
  }
}
