package io.swarm4j.docker.internal.container;

import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.docker.internal.client.ArchiveRequest;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.model.internal.FenceLabels;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the files of one task's container, and tracks those transfers.
 *
 * <p>Docker locks a container for the whole of a transfer, so that inspections, signals and
 * commands wait for a slow reader. The node therefore {@linkplain #whenIdle postpones} the calls
 * that can wait, and {@linkplain #abort aborts} the transfers before the others. This class is
 * thread-safe.
 */
public final class ContainerFiles {
  private final EngineConnection engine;
  private final Set<ArchiveRequest> open = new LinkedHashSet<>();
  private CompletableFuture<@Nullable Void> idle = CompletableFuture.completedFuture(null);
  private @Nullable String refusal;

  ContainerFiles(EngineConnection engine) {
    this.engine = engine;
  }

  private interface Transfer {
    void run(ArchiveRequest request) throws IOException;
  }

  /** Returns the files at a path, with the names that {@code TaskStorage.read} specifies. */
  Archive read(String container, String path) {
    String plain = FenceLabels.normalized(path);
    String name = path.endsWith("/.") ? "" : plain.replaceFirst("(?s).*/([^/]+)/$|^/$", "$1");
    // Podman omits the folder itself for a path that ends with a dot.
    String requested = engine.isPodman() ? path.replaceFirst("/\\.$", "/") : path;
    return sink ->
        transfer(
            container,
            requested,
            request -> {
              TarReader files = request.download();
              TarEntry first = files.first();
              if (first == null) {
                throw new IOException(
                    path + " is a socket or cannot be read; name a file or a folder");
              }
              files.renamed(first.path(), TarEntry.raw(name)).forEach(sink);
            });
  }

  /** Unpacks files into a folder, whose own attributes stay as they are. This method blocks. */
  void unpack(String container, String folder, Archive files) throws IOException {
    if (engine.isPodman()) {
      // Podman would create a missing folder.
      transfer(container, folder, ArchiveRequest::download);
    }
    transfer(
        container,
        folder,
        request -> {
          ArchiveRequest.Upload upload = request.upload();
          files.forEach((entry, content) -> {
            if (!entry.path().isEmpty()) {
              upload.add(entry, content);
            }
          });
          upload.finish();
        });
  }

  private void transfer(String container, String path, Transfer transfer) throws IOException {
    try (ArchiveRequest request = new ArchiveRequest(engine, container, path)) {
      begin(request);
      try {
        transfer.run(request);
      } catch (IOException failure) {
        throw explain(request, failure);
      } finally {
        end(request);
      }
    }
  }

  private synchronized void begin(ArchiveRequest request) throws IOException {
    if (refusal != null) {
      throw new IOException(refusal);
    } else if (idle.isDone()) {
      idle = new CompletableFuture<>();
    }
    open.add(request);
  }

  private synchronized IOException explain(ArchiveRequest request, IOException failure) {
    return open.contains(request)
        ? failure
        : new IOException(
            "the transfer was ended, because the task had to be stopped or resumed; try again",
            failure);
  }

  private void end(ArchiveRequest request) {
    CompletableFuture<@Nullable Void> ended = null;
    synchronized (this) {
      if (open.remove(request) && open.isEmpty()) {
        ended = idle;
        idle = CompletableFuture.completedFuture(null);
      }
    }
    if (ended != null) {
      ended.complete(null);
    }
  }

  /** Checks whether a transfer may hold the container's lock. */
  public synchronized boolean isBusy() {
    return !open.isEmpty();
  }

  /** Returns a stage that completes when no transfer is under way. */
  public synchronized CompletionStage<@Nullable Void> whenIdle() {
    return idle.minimalCompletionStage();
  }

  /** Closes the connections of all transfers, which makes the engine release the container. */
  public void abort() {
    List<ArchiveRequest> requests;
    synchronized (this) {
      requests = List.copyOf(open);
    }
    for (ArchiveRequest request : requests) {
      end(request);
      Closeables.quietly(request);
    }
  }

  /** Rejects new transfers with the given message, or accepts them again if it is null. */
  synchronized void refuse(@Nullable String message) {
    refusal = message;
  }
}
