package io.swarm4j.internal.services;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.archive.internal.FolderArchives;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskState;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Actor;
import io.swarm4j.stream.AccessPolicy.Access;
import io.swarm4j.stream.AccessPolicy.Action;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Implements the calls of {@link io.swarm4j.Tasks} that read and write the files of one task. */
record TaskFilesApi(Host host, View view, Task task) {
  private static final int MAX_LINKS = 16;

  static TaskFilesApi of(Host host, String task) {
    View view = host.view();
    return new TaskFilesApi(host, view, Lookup.TO_CHANGE.task(view, task));
  }

  InputStream archive(String path) {
    FileRequest request = new FileRequest.ReadTask(task.id(), absolute(path));
    return ArchiveStream.download(host, node(), request, admit(Action.READ_FILES, path));
  }

  void extract(String folder, InputStream tar) {
    write(folder, () -> upload(folder, tar::transferTo));
  }

  void copyFrom(String path, Path file) {
    String next = path;
    try {
      for (int links = 0; links < MAX_LINKS; links++) {
        try (InputStream in = archive(next)) {
          TarReader tar = new TarReader(in);
          TarEntry entry = tar.first();
          if (entry != null && entry.kind() == TarEntry.Kind.FILE) {
            save(tar, file);
            return;
          } else if (entry == null || entry.kind() != TarEntry.Kind.SYMBOLIC_LINK) {
            break;
          }
          String link = TarEntry.text(entry.link());
          next = link.startsWith("/") ? link : next.substring(0, next.lastIndexOf('/') + 1) + link;
          in.transferTo(OutputStream.nullOutputStream());
        }
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(path + " was not copied to " + file + ": " + failure, failure);
    }
    throw new ConflictException(
        path + " is not a regular file; read a folder with tasks().archive");
  }

  private static void save(TarReader tar, Path file) throws IOException {
    if (Files.isDirectory(file)) {
      throw new IOException("it is a folder; name the file to write");
    }
    Path partial = Files.createTempFile(file.toAbsolutePath().getParent(), ".swarm4j", ".partial");
    try {
      try (OutputStream out = Files.newOutputStream(partial)) {
        tar.forEach((_, content) -> content.transferTo(out));
      }
      Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  void copyTo(Path file, String path) {
    Check.of("copyTo")
        .that(Files.isRegularFile(file), "file", file, "a regular file")
        .that(
            !absolute(path).matches("(?s).*/\\.{0,2}"),
            "path",
            path,
            "the path of a file, with its name")
        .orThrow();
    write(path, () -> copyTo(file, path, path.lastIndexOf('/')));
  }

  /** Unpacks a file in the folder that ends at {@code slash}, or in the deepest one that exists. */
  private void copyTo(Path file, String path, int slash) {
    try {
      upload(
          path.substring(0, Math.max(1, slash)),
          out ->
              TarWriter.write(
                  sink -> {
                    try (InputStream content = Files.newInputStream(file)) {
                      sink.add(
                          FolderArchives.entry(file.toRealPath(), path.substring(slash + 1))
                              .withUid(0)
                              .withGid(0),
                          content);
                    }
                  },
                  out));
    } catch (NotFoundException missing) {
      if (slash == 0) {
        throw missing;
      }
      copyTo(file, path, path.lastIndexOf('/', slash - 1));
    }
  }

  private void upload(String folder, ArchiveStream.Source source) {
    ArchiveStream.upload(
        host, node(), new FileRequest.WriteTask(task.id(), absolute(folder)), source);
  }

  private void write(String path, Runnable transfer) {
    Consumer<@Nullable Throwable> ended = admit(Action.WRITE_FILES, path);
    try {
      transfer.run();
    } catch (RuntimeException failure) {
      ended.accept(failure);
      throw failure;
    }
    ended.accept(null);
  }

  private Consumer<@Nullable Throwable> admit(Action action, String path) {
    Access access =
        new Access(
            Actor.current(),
            action,
            task,
            view.qualifiedNameOf(task),
            view.specOf(task),
            List.of(path));
    return host.taskAccess().console().admitTransfer(List.of(access), path);
  }

  private static String absolute(String path) {
    Check.of("Tasks")
        .that(
            path.startsWith("/") && path.indexOf(0) < 0,
            "path",
            path,
            "an absolute path in the task")
        .orThrow();
    return path;
  }

  private NodeId node() {
    NodeId node = task.nodeId();
    if (node == null || task.state().isBefore(TaskState.ASSIGNED)) {
      throw new ConflictException(
          "task " + view.nameOf(task) + " has no files yet, because it is " + task.state().text());
    }
    return node;
  }
}
