package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.ADMINISTER;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Tasks;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.TaskContainers;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Task;
import io.swarm4j.model.internal.FenceLabels;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Serves {@code docker cp} for the containers of tasks on any node. */
public final class ArchiveRoutes {
  private static final String STAT = "X-Docker-Container-Path-Stat";
  private static final int MAX_LINKS = 8;

  private final Access access;
  private final Transfers transfers;

  public ArchiveRoutes(Access access) {
    this.access = access;
    this.transfers = new Transfers(access);
  }

  /** Adds these routes, and those that transfer volumes. */
  public void addTo(Routes routes) {
    routes
        .addAsync("HEAD", "/containers/{id}/archive", ADMINISTER, this::stat)
        .addAsync("GET", "/containers/{id}/archive", ADMINISTER, this::download)
        .addAsync("PUT", "/containers/{id}/archive", ADMINISTER, this::upload);
    new VolumeTransferRoutes(access, transfers).addTo(routes);
  }

  /** A task, and an absolute path in it. */
  private record Place(Tasks tasks, String task, String path) {
    InputStream archive() {
      return tasks.archive(task, path);
    }

    TarEntry first(TarReader files) throws IOException {
      TarEntry first = files.first();
      if (first == null) {
        throw new IOException("the node has sent no file for " + path + "; try again");
      }
      return first;
    }

    TarEntry stat() throws IOException {
      try (InputStream in = archive()) {
        return first(new TarReader(in));
      }
    }

    /** Returns the place to which a symbolic link at this place points. */
    Place follow(TarEntry link) {
      String target = TarEntry.text(link.link());
      return new Place(
          tasks, task, plain(target.startsWith("/") ? target : path + "/../" + target));
    }
  }

  private static String plain(String path) {
    return FenceLabels.normalized(path).replaceFirst("(?s)(?<=.)/\\z", "");
  }

  private Place place(Call call) {
    String reference = call.variable("id");
    Task ofTenant = TaskContainers.ofTenantHere(access, reference);
    Task task = ofTenant == null ? TaskContainers.of(access).find(reference) : ofTenant;
    String path = call.query().get("path", "");
    if (path.isEmpty()) {
      throw new ApiException(400, "specify a path in the container, in the parameter path");
    }
    return new Place(
        (ofTenant == null ? access.local() : access.local().scopes().open(task.scope())).tasks(),
        task.id().toString(),
        path.startsWith("/") ? path : "/" + path);
  }

  private CompletionStage<Response> stat(Call call) {
    Place place = place(call);
    return transfers.start(
        call,
        _ -> {
          TarEntry entry = place.stat();
          return Answers.done().withHeader(STAT, stat(place, entry, lastTarget(place, entry)));
        });
  }

  /** Follows a chain of symbolic links to its end, which the docker CLI expects of the server. */
  private static Place lastTarget(Place start, TarEntry first) throws IOException {
    Place place = start;
    TarEntry entry = first;
    try {
      for (int i = 0; i < MAX_LINKS && entry.kind() == TarEntry.Kind.SYMBOLIC_LINK; i++) {
        place = place.follow(entry);
        entry = place.stat();
      }
    } catch (NotFoundException _) {
      // A link may point to a file that does not exist yet.
    }
    return place;
  }

  /** Returns Docker's description of a file, whose mode has the bits of Go's {@code FileMode}. */
  private static String stat(Place place, TarEntry entry, Place target) {
    long kind =
        switch (entry.kind()) {
          case FILE, HARD_LINK -> 0;
          case FOLDER -> 1L << 31;
          case SYMBOLIC_LINK -> 1L << 27;
          case BLOCK_DEVICE -> 1L << 26;
          case CHARACTER_DEVICE -> 1L << 26 | 1L << 21;
          case PIPE -> 1L << 25;
        };
    long mode = entry.mode();
    ObjectNode stat =
        Json.object()
            .put("name", entry.path().isEmpty() ? rootName(place) : TarEntry.text(entry.path()))
            .put("size", entry.size())
            .put("mode", kind | (mode & 0777) | (mode & 06000) << 12 | (mode & 01000) << 11)
            .put("mtime", entry.modified().toString())
            .put("linkTarget", entry.kind() == TarEntry.Kind.SYMBOLIC_LINK ? target.path() : "");
    return Base64.getEncoder().encodeToString(Json.bytes(stat));
  }

  private static String rootName(Place place) {
    return place.path().endsWith("/.") ? "." : "/";
  }

  private CompletionStage<Response> download(Call call) {
    Place place = place(call);
    return transfers.start(
        call,
        exchange -> {
          try (InputStream in = place.archive()) {
            TarReader files = new TarReader(in);
            TarEntry first = place.first(files);
            Map<String, String> headers =
                Map.of(
                    "Content-Type",
                    "application/x-tar",
                    STAT,
                    stat(place, first, place.follow(first)));
            TarWriter.write(
                first.path().isEmpty()
                    ? prefixed(files, rootName(place).equals(".") ? "./" : "/")
                    : files,
                Transfers.buffered(exchange.stream(headers, in)));
            return null;
          }
        });
  }

  /** Begins each name with the prefix that the docker CLI replaces with the name of the copy. */
  private static Archive prefixed(Archive files, String prefix) {
    return sink ->
        files.forEach((entry, content) ->
            sink.add(
                entry
                    .withPath(prefix + (entry.path().isEmpty() ? "." : entry.path()))
                    .withLink(
                        (entry.kind() == TarEntry.Kind.HARD_LINK ? prefix : "") + entry.link()),
                content));
  }

  private CompletionStage<Response> upload(Call call) {
    Place place = place(call);
    return transfers.start(
        call,
        _ -> {
          place.tasks().extract(place.task(), place.path(), Transfers.upload(call));
          return Answers.done();
        });
  }
}
