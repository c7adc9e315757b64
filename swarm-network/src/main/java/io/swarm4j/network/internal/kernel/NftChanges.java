package io.swarm4j.network.internal.kernel;

import java.util.List;

/**
 * Applies changes to nftables in one network namespace. Implementations block and are not
 * thread-safe.
 */
interface NftChanges extends AutoCloseable {

  /**
   * Applies nft commands as one atomic transaction.
   *
   * @param commands the nft commands, in order
   * @throws KernelException if the commands are rejected, or nft is not installed
   */
  void apply(List<String> commands);

  @Override
  default void close() {}
}
