package io.swarm4j.server.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.node.SwarmNode;
import io.swarm4j.node.SwarmNodeBuilder;
import io.swarm4j.node.internal.config.NodeDirectory;
import io.swarm4j.raft.RecoveryPlan;
import java.io.PrintStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command-line options for backing up, restoring and unlocking a manager, and for recovering a
 * swarm that has lost its quorum.
 */
final class RecoveryOptions {

  @Option(
      names = "--force-new-cluster",
      description =
          "Recovers a swarm that has lost its quorum by making this node its only manager. The"
              + " other managers are removed, and changes that only they have stored are lost. Use"
              + " --dry-run first.")
  private boolean force;

  @Option(
      names = "--dry-run",
      description =
          "Shows what --force-new-cluster would do, and exits without doing it."
              + " With --backup or --restore, exits without reading or writing the backup.")
  private boolean dryRun;

  @Option(
      names = "--backup",
      paramLabel = "FILE",
      description =
          "Writes the state of this manager to an encrypted backup file, prints the key of the"
              + " backup, and exits. The manager must be stopped; to back up a running manager, use"
              + " `swarm4j backup`.")
  private @Nullable Path backup;

  @Option(
      names = "--restore",
      paramLabel = "FILE",
      description =
          "Restores a swarm from this backup file, with this node as its first manager. Requires"
              + " --key.")
  private @Nullable Path restore;

  @Option(
      names = "--rehearse",
      description =
          "Makes --restore safe beside the running swarm, so that you can inspect the backup. The node then contacts no other node, starts no task, and serves only the socket of --engine.")
  private boolean rehearse;

  @Option(
      names = "--follow-group",
      paramLabel = "ID",
      description =
          "Makes this worker change to the restored or recovered swarm with this Raft group, even if its own swarm has a leader.")
  private @Nullable String group;

  @Option(
      names = "--key",
      paramLabel = "KEY",
      description =
          "The key for --restore, which was printed when the backup was written. Use @FILE to read"
              + " it from a file, or - to read it from the variable SWARM_BACKUP_KEY.")
  private String key = "";

  @Option(
      names = "--unlock-key",
      paramLabel = "KEY",
      description =
          "The swarm's unlock key, if its managers are locked. Use @FILE to read it from a file, or"
              + " - to read it from the variable SWARM_UNLOCK_KEY.")
  private @Nullable String unlockKey;

  /**
   * Starts the node, after restoring or recovering its state if the options request that.
   *
   * @return the running node, or null if the options request only a backup or a dry run
   */
  @Nullable SwarmNode start(SwarmNodeBuilder builder, PrintStream out) {
    applyTo(builder);
    if (backup != null && dryRun) {
      out.println("nothing was changed; remove --dry-run to write the backup " + backup);
      return null;
    }
    if (backup != null) {
      out.println(
          "wrote the backup " + backup + "; to restore it: --key " + builder.backup(backup));
      return null;
    }
    Check.of("options")
        .that(
            restore == null || !key.isBlank(),
            Fault.Code.MISSING,
            "--key",
            key,
            "the key that was printed with the backup "
                + restore
                + "; use @FILE to read it from a file, or - to read it from the variable"
                + " SWARM_BACKUP_KEY")
        .that(
            restore != null || key.isBlank(),
            Fault.Code.CONTRADICTION,
            "--key",
            "…",
            "--restore FILE together with --key; add --restore, or remove --key")
        .that(
            restore != null || !rehearse,
            Fault.Code.MISSING,
            "--restore",
            "",
            "the backup that --rehearse inspects; an existing rehearsal needs neither option")
        .orThrow();
    if (restore != null && dryRun) {
      out.println(
          "nothing was checked or changed; remove --dry-run to restore the backup " + restore);
      return null;
    }
    if (restore != null) {
      String secret = SecretArgument.read(key, SecretArgument.BACKUP_KEY, System.getenv());
      return rehearse ? builder.rehearse(restore, secret) : builder.restore(restore, secret);
    }
    if (force || dryRun) {
      RecoveryPlan plan = builder.planRecovery();
      out.println(plan.describe());
      return dryRun ? null : builder.forceNewCluster(plan);
    }
    return builder.start();
  }

  /** Checks whether a node with these options and this data directory is a rehearsal. */
  boolean rehearses(Path data) {
    return restore != null ? rehearse : NodeDirectory.isRehearsal(data);
  }

  void applyTo(SwarmNodeBuilder builder) {
    if (group != null) {
      builder.followGroup(group);
    }
    if (unlockKey != null) {
      builder.unlockKey(SecretArgument.read(unlockKey, SecretArgument.UNLOCK_KEY, System.getenv()));
    }
  }
}
