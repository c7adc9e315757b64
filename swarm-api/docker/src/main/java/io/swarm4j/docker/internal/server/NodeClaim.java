package io.swarm4j.docker.internal.server;

import io.swarm4j.docker.internal.client.EngineDescription;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records on the host that a node uses an engine, so that the nodes of other swarms leave its
 * containers and its data plane alone.
 *
 * <p>A claim is a file in shared memory, which the node's process keeps locked. The claim
 * <em>stands</em> while that process runs. If the process leaves containers behind, the claim
 * stands for as long as the node's data directory has content, because the node can return. A node
 * with the same id, or with the same owner and data directory, takes the claim over. Claims of
 * other users are ignored.
 *
 * <p>This class is thread-safe, and its methods block.
 */
public final class NodeClaim {
  private static final Logger LOG = LoggerFactory.getLogger(NodeClaim.class);

  /** The folder in which the processes of one machine find each other's files. */
  static final Path FOLDER =
      Files.isDirectory(MemoryFolder.MEMORY)
          ? MemoryFolder.MEMORY
          : Path.of(System.getProperty("java.io.tmpdir"));

  private static final String PREFIX = "swarm4j-claim-";
  private static final String SUFFIX = ".properties";

  /**
   * The claims of this process, whose files it must not open again. Closing any descriptor of a
   * file releases the lock on that file.
   */
  private static final Map<Path, Holder> HELD = new ConcurrentHashMap<>();

  /**
   * The content of a claim. Unknown values are empty.
   *
   * @param kernel identifies the network namespace of the node's kernel data plane
   */
  private record Holder(
      String node, String owner, String engine, String directory, String kernel) {}

  private record Found(Path file, Holder holder, boolean runs) {}

  private final String owner;
  private final String engine;
  private String directory = "";
  private @Nullable Path file;
  private @Nullable FileChannel lock;
  private boolean taken;

  public NodeClaim(String owner, EngineDescription.Identity engine) {
    this.owner = owner;
    this.engine = engine.id() + " " + engine.root();
  }

  public synchronized void locate(Path dataDirectory) {
    directory = dataDirectory.toAbsolutePath().normalize().toString();
  }

  /**
   * Stores the claim, unless that has happened already.
   *
   * @param kernel identifies the network namespace of the node's kernel data plane, or is empty
   * @return whether an earlier process of this node had left a claim
   * @throws ConflictException if another node has a kernel data plane in that namespace
   */
  public synchronized boolean take(@Nullable NodeId node, String kernel) {
    if (taken) {
      return false;
    }
    taken = true;
    Holder own = new Holder(node == null ? "" : node.toString(), owner, engine, directory, kernel);
    // Of two nodes that start together, at least one finds the other, because each writes before it
    // reads.
    write(own);
    List<Path> former = new ArrayList<>();
    for (Found other : others()) {
      Holder holder = other.holder();
      if (!other.runs() && isSameNode(own, holder)) {
        former.add(other.file());
      } else if (!kernel.isEmpty()
          && kernel.equals(holder.kernel())
          && (other.runs() || holder.engine().equals(engine))) {
        release(false);
        throw conflict(other);
      }
    }
    former.forEach(NodeClaim::delete);
    return !former.isEmpty();
  }

  private static boolean isSameNode(Holder own, Holder other) {
    return own.engine().equals(other.engine())
        && ((!own.node().isEmpty() && own.node().equals(other.node()))
            || (own.directory().equals(other.directory())
                && (own.owner().equals(other.owner()) || !own.kernel().isEmpty())));
  }

  private static ConflictException conflict(Found other) {
    Holder holder = other.holder();
    return new ConflictException(
        "a host has only one kernel data plane, and node "
            + holder.owner()
            + " ("
            + holder.node()
            + ")"
            + (holder.directory().isEmpty() ? "" : " with the data directory " + holder.directory())
            + " uses it; "
            + (other.runs()
                ? "stop that node first"
                : "start and stop that node, or move its data directory away if this node replaces it")
            + ", or give this node the user-space data plane");
  }

  /** Checks whether the process of another node provably runs. */
  synchronized boolean runs(NodeId node) {
    return claimsOf(node).anyMatch(Found::runs);
  }

  /** Returns the data directory of another node whose claim stands, or an empty string. */
  synchronized String directoryOf(NodeId node) {
    return claimsOf(node).map(other -> other.holder().directory()).findAny().orElse("");
  }

  private Stream<Found> claimsOf(NodeId node) {
    return others().stream().filter(other -> other.holder().node().equals(node.toString()));
  }

  /** Returns the ids of the other nodes whose claims stand. */
  synchronized Set<String> otherNodes() {
    return others().stream().map(other -> other.holder().node()).collect(Collectors.toSet());
  }

  /**
   * Checks whether another node has the same owner, and thus the same directory for the files of
   * its tasks.
   */
  public synchronized boolean hasNamesake() {
    return others().stream()
        .map(Found::holder)
        .anyMatch(other -> other.owner().equals(owner) && other.engine().equals(engine));
  }

  /** Gives up the claim on the kernel data plane, and keeps the claim on the containers. */
  public synchronized void leaveKernel() {
    Holder own = file == null ? null : HELD.get(file);
    if (own != null) {
      release(false);
      write(new Holder(own.node(), owner, engine, directory, ""));
    }
  }

  /** Unlocks the claim, and deletes it unless the node leaves containers to which it can return. */
  public synchronized void release(boolean leavesContainers) {
    if (file != null) {
      if (!leavesContainers || directory.isEmpty()) {
        delete(file);
      }
      Closeables.quietly(lock);
      HELD.remove(file);
      file = null;
    }
    taken = false;
  }

  private void write(Holder own) {
    Properties values = new Properties();
    values.putAll(
        Map.of(
            "node",
            own.node(),
            "owner",
            owner,
            "engine",
            engine,
            "directory",
            directory,
            "kernel",
            own.kernel()));
    try {
      StringWriter text = new StringWriter();
      values.store(text, null);
      Path draft = Files.writeString(Files.createTempFile(FOLDER, PREFIX, ""), text.toString());
      Path name = draft.resolveSibling(draft.getFileName() + SUFFIX);
      file = name;
      HELD.put(name, own);
      lock = FileChannel.open(draft, StandardOpenOption.WRITE);
      // The locked byte lies beyond the content, which Windows would otherwise not let others read.
      lock.lock(Integer.MAX_VALUE, 1, false);
      Files.move(draft, name, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException failure) {
      LOG.warn(
          "this node cannot write to {}, so a second swarm on this host may not notice the node: {}",
          FOLDER,
          failure.toString());
    }
  }

  /** Returns the other claims that stand, and deletes those that do not. */
  private List<Found> others() {
    List<Found> standing = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(FOLDER, PREFIX + "*" + SUFFIX)) {
      for (Path each : all) {
        Found found = each.equals(file) ? null : read(each);
        if (found != null && (found.runs() || hasContent(found.holder().directory()))) {
          standing.add(found);
        } else if (found != null) {
          delete(each);
        }
      }
    } catch (IOException failure) {
      LOG.debug("the claims in {} cannot be listed", FOLDER, failure);
    }
    return standing;
  }

  private static synchronized @Nullable Found read(Path file) {
    Holder held = HELD.get(file);
    if (held != null) {
      return new Found(file, held, true);
    }
    try {
      if (!isOfThisUser(file)) {
        return null;
      }
      Properties values = new Properties();
      values.load(new StringReader(Files.readString(file)));
      return new Found(
          file,
          new Holder(
              values.getProperty("node", ""),
              values.getProperty("owner", ""),
              values.getProperty("engine", ""),
              values.getProperty("directory", ""),
              values.getProperty("kernel", "")),
          isLocked(file));
    } catch (IOException deleted) {
      return null;
    }
  }

  static boolean isOfThisUser(Path file) throws IOException {
    String user = Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).getName();
    return user.substring(user.indexOf('\\') + 1).equals(System.getProperty("user.name"));
  }

  private static boolean isLocked(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file);
        FileLock free = channel.tryLock(Integer.MAX_VALUE, 1, true)) {
      return free == null;
    } catch (OverlappingFileLockException ofOtherClassLoader) {
      return true;
    }
  }

  private static boolean hasContent(String directory) {
    if (directory.isEmpty()) {
      return false;
    }
    try (Stream<Path> content = Files.list(Path.of(directory))) {
      return content.findAny().isPresent();
    } catch (IOException unreadable) {
      return !(unreadable instanceof NoSuchFileException);
    }
  }

  private static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException failure) {
      LOG.debug("the claim {} cannot be deleted", file, failure);
    }
  }
}
