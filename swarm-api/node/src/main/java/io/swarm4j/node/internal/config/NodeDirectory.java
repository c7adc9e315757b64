package io.swarm4j.node.internal.config;

import io.swarm4j.internal.assembly.DataDirectories;
import io.swarm4j.model.SwarmException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.os.internal.FileErrors;
import io.swarm4j.os.internal.LocalFiles;
import io.swarm4j.os.internal.SafeFile;
import io.swarm4j.raft.internal.ratis.GroupFolders;
import io.swarm4j.security.internal.Certificates;
import io.swarm4j.security.internal.NodeCredentials;
import io.swarm4j.security.internal.Trust;
import io.swarm4j.store.internal.CorruptDataException;
import io.swarm4j.store.internal.TextChecksum;
import io.swarm4j.store.internal.file.DirectoryLock;
import io.swarm4j.store.internal.file.StorageException;
import io.swarm4j.store.internal.seal.KeyRing;
import io.swarm4j.store.internal.seal.KeyVault;
import io.swarm4j.store.internal.seal.Seal;
import io.swarm4j.store.internal.seal.UnlockKey;
import io.swarm4j.time.Chance;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a node. It holds the node's certificate and private key, its addresses, the
 * addresses of its managers, and the folders of its Raft log and runtime.
 *
 * <p>An instance holds a lock on the directory, so that only one process uses it, and keeps the
 * unlock key of a locked manager in memory. This class is thread-safe, and its methods block on
 * file I/O.
 *
 * <p>Each file has a checksum and is replaced atomically, so a crash leaves either the old or the
 * new content. There is no transaction across files. Instead, {@code node.properties} is written
 * last when the node joins a swarm and deleted first when it leaves. The node is a member exactly
 * if that file exists.
 */
public final class NodeDirectory implements AutoCloseable {
  private static final String STATE = "node.properties";
  private static final String PLACES = "places.properties";
  private static final String CERTIFICATE = "certificate.pem";
  private static final String ROOTS = "roots.pem";
  private static final String DRAINED = "drained";
  private static final String NETWORK = "network-state";
  private static final String GROUP = "raft-group";
  private static final String REHEARSAL = "rehearsal";
  private static final String LOG = "raft";
  private static final String RECOVERING = "recovery-in-progress";

  /** The advice for a node whose files cannot be used. A restore would split a working swarm. */
  private static final String REJOIN =
      "move the data directory aside and let the node join again. If the other managers have no"
          + " majority, or there are none, see docs/recovery.md";

  /** Matches a PEM block that contains the node's private key, encrypted with an unlock key. */
  private static final Pattern SEALED =
      Pattern.compile("-----BEGIN SEALED KEY-----([^-]+)-----END SEALED KEY-----");

  private static final byte[] KEY_CONTEXT = {'N'};

  private final Path path;
  private volatile boolean callerKeepsDeadline;
  private final @Nullable DirectoryLock lock;

  /**
   * The unlock keys with which the node's private key is encrypted. The list is empty if autolock
   * is off, or if the node has not been unlocked yet.
   */
  private List<UnlockKey> unlockKeys = List.of();

  private NodeDirectory(Path path, @Nullable DirectoryLock lock) {
    this.path = path;
    this.lock = lock;
  }

  /**
   * The membership data that a node saves in {@code node.properties}.
   *
   * @param hostname the node's name in the swarm
   * @param address the address that the swarm assigned for the node's tasks and published ports, or
   *     an empty string if the node uses the address of its machine
   * @param managers the last known addresses of the managers
   * @param raft the address at which other managers reach this manager's Raft log, or an empty
   *     string on a worker
   * @param peers the last known Raft addresses of the managers, by node id
   */
  public record Memory(
      String hostname,
      String address,
      List<String> managers,
      String raft,
      Map<String, String> peers) {

    public Memory {
      managers = List.copyOf(managers);
      peers = Collections.unmodifiableMap(new TreeMap<>(peers));
    }

    /**
     * Creates the data that a worker node saves about its swarm. A worker has no Raft address and
     * no Raft peers.
     */
    public Memory(String hostname, String address, List<String> managers) {
      this(hostname, address, managers, "", Map.of());
    }

    public Memory withManagers(List<String> known) {
      return new Memory(hostname, address, known, raft, peers);
    }

    public Memory withRaft(String own, Map<String, String> others) {
      return new Memory(hostname, address, managers, own, others);
    }
  }

  /**
   * Opens a data directory and locks it for exclusive use by this process.
   *
   * @param path the directory, which is created if it does not exist
   * @throws StorageException if the directory is not writable, or another process has locked it
   */
  public static NodeDirectory open(Path path) {
    try {
      LocalFiles.createPrivateDirectories(path);
      NodeDirectory opened = new NodeDirectory(path, DirectoryLock.take(path));
      try {
        opened.formerStates().finish();
      } catch (IOException failed) {
        Closeables.quietly(opened);
        throw failed;
      }
      return opened;
    } catch (IOException unwritable) {
      throw new StorageException(
          "cannot write in the data directory "
              + path
              + ": "
              + FileErrors.reason(unwritable, path)
              + "; choose another directory, or give the user who runs this process write access",
          unwritable);
    }
  }

  /**
   * Opens a data directory as {@link #open(Path)} does, and unlocks it if it is locked and a key is
   * given.
   *
   * @throws io.swarm4j.store.seal.LockedException if the key is wrong
   */
  public static NodeDirectory open(Path path, @Nullable UnlockKey key) {
    NodeDirectory opened = open(path);
    try {
      if (key != null && opened.isLocked()) {
        opened.unlock(key);
      }
      return opened;
    } catch (RuntimeException failed) {
      Closeables.quietly(opened);
      throw failed;
    }
  }

  private FormerStates formerStates() {
    return new FormerStates(path, List.of(STATE, PLACES, CERTIFICATE, ROOTS, LOG));
  }

  /** Checks whether the node has stored any log entry, and may therefore count as a voter. */
  public boolean hasLogEntries() {
    try {
      return GroupFolders.holdsEntries(log());
    } catch (IOException unreadable) {
      throw damaged(log(), unreadable);
    }
  }

  /**
   * Records that a restore or a forced new cluster has begun, until {@link #endRecovery} is called.
   *
   * @param formerGroup the Raft group that the manager leaves, or an empty string for a restore
   */
  public void beginRecovery(String formerGroup) {
    replace(RECOVERING, formerGroup);
  }

  /** Returns the argument of {@link #beginRecovery}, or null if no recovery is unfinished. */
  public @Nullable String unfinishedRecovery() {
    Path file = path.resolve(RECOVERING);
    try {
      return Files.exists(file) ? read(file) : null;
    } catch (IOException unreadable) {
      throw damaged(file, unreadable);
    }
  }

  /** Checks whether the directory has the file that makes the node a member of a swarm. */
  public boolean hasMembership() {
    return Files.exists(path.resolve(STATE));
  }

  /** Checks whether a restore has stopped before the directory held a whole node. */
  public boolean hasPartialRestore() {
    return Files.notExists(path.resolve(STATE)) && "".equals(unfinishedRecovery());
  }

  public void endRecovery() {
    delete(RECOVERING);
  }

  public Path log() {
    return path.resolve(LOG);
  }

  /** Returns the file in which the node saves the network state of its data plane. */
  public Path networkState() {
    return path.resolve(NETWORK);
  }

  /**
   * Returns whether the node is a manager that still needs the swarm's unlock key to read its
   * files.
   */
  public boolean isLocked() {
    return unlockKey() == null && KeyVault.isLocked(log());
  }

  /**
   * Verifies the unlock key and keeps it in memory, which makes the files of a locked manager
   * readable.
   *
   * @throws io.swarm4j.store.seal.LockedException if the key is wrong
   */
  public synchronized void unlock(UnlockKey key) {
    KeyVault.open(log(), key);
    unlockKeys = List.of(key);
  }

  /**
   * Discards the key that was given to {@link #unlock}. This is called when the manager has failed
   * to start, so that the node is locked again.
   */
  public synchronized void relock() {
    unlockKeys = List.of();
  }

  /**
   * Returns the unlock key of this manager's files, or null if the files are not locked or have not
   * been unlocked yet.
   */
  public synchronized @Nullable UnlockKey unlockKey() {
    return unlockKeys.isEmpty() ? null : unlockKeys.getFirst();
  }

  /**
   * Encrypts this manager's keys on disk with an unlock key, or removes that encryption. After a
   * crash, the files can be read with either the old or the new key.
   *
   * @param key the new unlock key, or null if no key should be needed
   * @return whether any file was changed
   */
  public synchronized boolean lock(KeyVault vault, @Nullable UnlockKey key) {
    List<UnlockKey> wanted = key == null ? List.of() : List.of(key);
    if (wanted.equals(unlockKeys)
        && vault.isLocked() == (key != null)
        && sealedKeys() == wanted.size()) {
      return false;
    }
    NodeCredentials present = credentials();
    if (key == null) {
      save(present, wanted);
    } else if (!unlockKeys.isEmpty()) {
      List<UnlockKey> both =
          Stream.concat(wanted.stream(), unlockKeys.stream()).distinct().toList();
      save(present, both);
      unlockKeys = both;
    }
    vault.lock(key);
    if (key != null) {
      save(present, wanted);
    }
    unlockKeys = wanted;
    return true;
  }

  /**
   * Returns the number of encrypted copies of the node's private key on disk, one for each unlock
   * key. The result is 0 if the key is not encrypted.
   */
  private int sealedKeys() {
    Path file = path.resolve(CERTIFICATE);
    try {
      return (int) SEALED.matcher(read(file)).results().count();
    } catch (IOException unreadable) {
      throw damaged(file, unreadable);
    }
  }

  /**
   * Reads the node's saved membership data.
   *
   * @return the membership data, or null if the node is not a member of a swarm
   * @throws StorageException if a file is missing or damaged
   */
  public @Nullable Memory savedMembership() {
    Path file = path.resolve(STATE);
    if (!Files.exists(file)) {
      requireNoRemains();
      return null;
    }
    Properties read = new Properties();
    try {
      read.load(new StringReader(read(file)));
    } catch (IOException | IllegalArgumentException damaged) {
      throw damaged(file, damaged);
    }
    String managers = read.getProperty("managers");
    String hostname = read.getProperty("hostname");
    if (managers == null || hostname == null || !"1".equals(read.getProperty("format"))) {
      throw damaged(
          file, new IOException("the file is incomplete, or was written by a newer version"));
    }
    return new Memory(
        hostname,
        read.getProperty("address", ""),
        list(managers),
        read.getProperty("raft", ""),
        list(read.getProperty("peers", "")).stream()
            .map(peer -> peer.split("@", 2))
            .filter(peer -> peer.length == 2)
            .collect(Collectors.toMap(peer -> peer[0], peer -> peer[1])));
  }

  /** Reads the node's saved addresses, or returns null if none are saved. */
  public @Nullable AddressSelection addressSelection() {
    Path file = path.resolve(PLACES);
    if (!Files.exists(file)) {
      return null;
    }
    Properties read = new Properties();
    try {
      read.load(new StringReader(read(file)));
      return AddressSelection.read(read);
    } catch (IOException | IllegalArgumentException | SwarmException damaged) {
      throw damaged(file, damaged);
    }
  }

  public void save(AddressSelection places) {
    replace(PLACES, places.text());
  }

  /** Opens a directory that another process may be using. The caller must only read it. */
  public static NodeDirectory inspect(Path path, @Nullable UnlockKey key) {
    NodeDirectory opened = new NodeDirectory(path, null);
    if (key != null && opened.isLocked()) {
      opened.unlock(key);
    }
    return opened;
  }

  private static List<String> list(String text) {
    return Stream.of(text.split(",")).filter(each -> !each.isBlank()).toList();
  }

  private void requireNoRemains() {
    if (hasPartialRestore()) {
      throw new StorageException(
          "the restore of a backup into " + path + " was interrupted; repeat the restore");
    }
    for (String remains : List.of(CERTIFICATE, ROOTS, LOG)) {
      if (Files.exists(path.resolve(remains))) {
        throw new StorageException(
            path
                + " holds "
                + remains
                + " but no "
                + STATE
                + ": if an init or a join was interrupted here, move certificate.pem, roots.pem"
                + " and raft aside, and repeat it; if that file belongs to your application, rename it;"
                + " if files were lost, "
                + REJOIN);
      }
    }
    DataDirectories.requireNoState(path, STATE);
  }

  /**
   * Checks that this manager can safely fetch the Raft log from the other managers. This method is
   * called when a restarting manager finds no Raft group in its data directory.
   *
   * @param wasAlone whether this manager was the only manager, so that no other copy of the log
   *     exists
   * @throws StorageException if the manager was alone, or if only a part of its log is missing
   */
  public void requireNoLostLog(boolean wasAlone) {
    if (wasAlone || hasLogEntries()) {
      throw new StorageException(
          log()
              + " is missing, or lacks the file member, although this node is a manager; "
              + REJOIN);
    }
  }

  private PrivateKey key(String text) {
    List<MatchResult> sealed = SEALED.matcher(text).results().toList();
    for (MatchResult block : sealed) {
      byte[] bytes = Base64.getMimeDecoder().decode(block.group(1));
      for (UnlockKey key : unlockKeys) {
        try {
          return Certificates.readKey(sealOf(key).open(ByteBuffer.wrap(bytes), KEY_CONTEXT));
        } catch (CorruptDataException another) {
          // This unlock key does not decrypt this copy of the private key, so the loop tries the
          // next unlock key.
        }
      }
    }
    if (!sealed.isEmpty()) {
      throw new SwarmException("the node's private key is encrypted with a different unlock key");
    }
    return Certificates.parseKey(text);
  }

  private static String text(PrivateKey key, List<UnlockKey> unlockKeys) {
    if (unlockKeys.isEmpty()) {
      return Certificates.pem(key);
    }
    return unlockKeys.stream()
        .map(each -> sealOf(each).seal(key.getEncoded(), KEY_CONTEXT))
        .map(Base64.getMimeEncoder()::encodeToString)
        .map(block -> "-----BEGIN SEALED KEY-----\n" + block + "\n-----END SEALED KEY-----\n")
        .collect(Collectors.joining());
  }

  private static Seal sealOf(UnlockKey key) {
    return new Seal(KeyRing.of(key), Chance.secure());
  }

  /** Reads the node's private key, certificate chain and trusted roots from disk. */
  public synchronized NodeCredentials credentials() {
    Path own = path.resolve(CERTIFICATE);
    Path roots = path.resolve(ROOTS);
    try {
      String text = read(own);
      Trust trust = trust(roots);
      return new NodeCredentials(key(text), Certificates.parse(text), trust);
    } catch (StorageException known) {
      throw known;
    } catch (IOException | SwarmException damaged) {
      throw damaged(own, damaged);
    }
  }

  private Trust trust(Path file) {
    try {
      return new Trust(Certificates.parse(read(file)));
    } catch (IOException | SwarmException damaged) {
      throw damaged(file, damaged);
    }
  }

  private static StorageException damaged(Path file, Exception cause) {
    String reason = cause instanceof NoSuchFileException ? "it is missing" : cause.getMessage();
    return new StorageException(file + " cannot be read: " + reason + "; " + REJOIN, cause);
  }

  public synchronized void save(NodeCredentials credentials) {
    save(credentials, unlockKeys);
  }

  private void save(NodeCredentials credentials, List<UnlockKey> keys) {
    replace(ROOTS, Certificates.pem(credentials.trust().roots()));
    replace(CERTIFICATE, Certificates.pem(credentials.chain()) + text(credentials.key(), keys));
  }

  public void save(Memory memory) {
    replace(
        STATE,
        "format=1\nhostname="
            + memory.hostname()
            + "\naddress="
            + memory.address()
            + "\nmanagers="
            + String.join(",", memory.managers())
            + "\nraft="
            + memory.raft()
            + "\npeers="
            + memory.peers().entrySet().stream()
                .map(peer -> peer.getKey() + "@" + peer.getValue())
                .collect(Collectors.joining(","))
            + "\n");
  }

  /**
   * Applies {@code change} to the saved membership data. Does nothing if the node is not a member
   * of a swarm.
   */
  public synchronized void update(UnaryOperator<Memory> change) {
    if (Files.exists(path.resolve(STATE))) {
      Memory present = Objects.requireNonNull(savedMembership());
      Memory changed = change.apply(present);
      if (!changed.equals(present)) {
        save(changed);
      }
    }
  }

  /**
   * Returns whether the marker file exists that this node writes before it asks the leader to drain
   * it for a shutdown. The request may not have reached the leader, so the node is not necessarily
   * drained.
   */
  public boolean isDrained() {
    return Files.exists(path.resolve(DRAINED));
  }

  public void saveDrained(boolean drained) {
    if (drained) {
      replace(DRAINED, "");
    } else {
      delete(DRAINED);
    }
  }

  /**
   * Returns the text that names the Raft group whose leader has last accepted this node.
   *
   * @throws IOException if no group is stored, or its file is unreadable
   */
  public String group() throws IOException {
    return read(path.resolve(GROUP));
  }

  /** Stores the node's Raft group, or removes it if it is null. */
  public void saveGroup(@Nullable String group) {
    if (group == null) {
      delete(GROUP);
    } else {
      replace(GROUP, group);
    }
  }

  /**
   * Checks whether a directory holds the rehearsal of a restore. The content of the mark is
   * ignored.
   */
  public static boolean isRehearsal(Path directory) {
    return Files.exists(directory.resolve(REHEARSAL));
  }

  public void saveRehearsal(boolean rehearsal) {
    if (rehearsal) {
      replace(REHEARSAL, "");
    } else {
      delete(REHEARSAL);
    }
  }

  private void delete(String name) {
    try {
      if (Files.deleteIfExists(path.resolve(name))) {
        DirectorySync.sync(path);
      }
    } catch (IOException failed) {
      throw new StorageException(
          "cannot delete a file in " + path + ": " + FileErrors.reason(failed, path), failed);
    }
  }

  /**
   * Deletes the Raft log of a node that is no longer a manager. If the node was locked, its private
   * key is saved without encryption first.
   */
  public synchronized void clearLog() {
    try {
      if (unlockKey() != null) {
        save(credentials(), List.of());
        unlockKeys = List.of();
      }
      LocalFiles.deleteTree(log());
    } catch (IOException failed) {
      throw new StorageException(
          "cannot delete the log in " + path + ": " + FileErrors.reason(failed, path), failed);
    }
  }

  /** Returns the stored end of the managers' wait, or null if the node's caller keeps it. */
  public @Nullable RestartDeadline restartDeadline(Time time) {
    return callerKeepsDeadline ? null : new RestartDeadline(path, time);
  }

  /** Leaves the {@link RestartDeadline} to the node's caller, as an installed node needs. */
  public void leaveDeadlineToCaller() {
    callerKeepsDeadline = true;
  }

  /** Removes the node's membership. A log with entries is moved aside, together with its keys. */
  public synchronized void retire() {
    try {
      if (hasLogEntries()) {
        formerStates().add();
      }
    } catch (IOException failed) {
      throw new StorageException(
          "cannot move the log in " + path + " aside: " + FileErrors.reason(failed, path), failed);
    }
    clear();
  }

  /**
   * Deletes the node's identity, addresses and log. The folder of the runtime is kept. Call {@link
   * #retire} instead if the log could hold the only copy of a write.
   */
  public synchronized void clear() {
    unlockKeys = List.of();
    try {
      Files.deleteIfExists(path.resolve(STATE)); // From this point on, the node is not a member.
      Files.deleteIfExists(path.resolve(PLACES));
      Files.deleteIfExists(networkState());
      Files.deleteIfExists(path.resolve(CERTIFICATE));
      Files.deleteIfExists(path.resolve(ROOTS));
      Files.deleteIfExists(path.resolve(DRAINED));
      Files.deleteIfExists(path.resolve(GROUP));
      LocalFiles.deleteTree(log());
      endRecovery();
    } catch (IOException failed) {
      throw new StorageException(
          "cannot empty the data directory " + path + ": " + FileErrors.reason(failed, path),
          failed);
    }
  }

  private static String read(Path file) throws IOException {
    return TextChecksum.verify(Files.readString(file, StandardCharsets.UTF_8));
  }

  private synchronized void replace(String name, String text) {
    Path target = path.resolve(name);
    try {
      SafeFile.write(target, (TextChecksum.line(text) + text).getBytes(StandardCharsets.UTF_8));
    } catch (IOException failed) {
      throw new StorageException(
          "cannot write "
              + target
              + ": "
              + failed
              + "; the old content is kept. Free some space, or correct the permissions",
          failed);
    }
  }

  @Override
  public void close() {
    try {
      if (lock != null) {
        lock.close();
      }
    } catch (IOException failed) {
      throw new StorageException("cannot release the lock on the data directory " + path, failed);
    }
  }
}
