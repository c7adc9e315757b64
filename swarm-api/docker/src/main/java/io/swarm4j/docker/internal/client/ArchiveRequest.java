package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.dockerjava.api.exception.DockerException;
import io.swarm4j.archive.internal.Archive;
import io.swarm4j.archive.internal.TarEntry;
import io.swarm4j.archive.internal.TarReader;
import io.swarm4j.archive.internal.TarWriter;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One request that streams files from or to a container. It does not use docker-java, which can
 * neither take an upload that is written to it nor cancel a request before its response.
 *
 * <p>The methods block, and an interrupt closes the connection. Only {@link #close} is thread-safe.
 * A path that does not exist causes a {@link NoSuchFileException}.
 */
public final class ArchiveRequest implements Closeable {
  private static final int BUFFER = 256 * 1024;
  private static final int MAX_TEXT = 16 * 1024;

  private final EngineConnection engine;
  private final String target;
  private final String path;
  private @Nullable EngineExchange exchange;
  private boolean closed;

  /** Prepares a request about a path in a container. */
  public ArchiveRequest(EngineConnection engine, String container, String path) {
    this.engine = engine;
    this.target = "/" + engine.version() + EngineConnection.archivePath(container, path);
    this.path = path;
  }

  /** Requests the files at the path. */
  public TarReader download() throws IOException {
    EngineExchange download = own(engine.connect("GET", target));
    download.send(Map.of(), new byte[0]);
    requireSuccess(download);
    return new TarReader(new BufferedInputStream(download.getBody(), BUFFER));
  }

  /**
   * Begins to unpack files into the folder at the path. The files keep their numeric owners, and
   * never replace a folder.
   */
  public Upload upload() throws IOException {
    return new Upload(
        own(engine.connect("PUT", target + "&copyUIDGID=false&noOverwriteDirNonDir=true")));
  }

  private synchronized EngineExchange own(EngineExchange opened) {
    exchange = opened;
    if (closed) {
      opened.close();
    }
    return opened;
  }

  /** Takes the files of an upload. */
  public final class Upload implements Archive.Sink {
    private final EngineExchange upload;
    private final OutputStream body;
    private final TarWriter tar;

    private Upload(EngineExchange upload) throws IOException {
      this.upload = upload;
      this.body =
          new BufferedOutputStream(
              upload.sendChunked(Map.of("Content-Type", "application/x-tar")), BUFFER);
      this.tar = new TarWriter(body);
    }

    @Override
    public void add(TarEntry entry, InputStream content) throws IOException {
      try {
        tar.add(entry, content);
      } catch (EngineExchange.EarlyResponse refused) {
        requireSuccess(upload);
        throw refused;
      }
    }

    /** Ends the upload, and waits until the engine has unpacked all files. */
    public void finish() throws IOException {
      try {
        tar.finish();
        body.close();
      } catch (EngineExchange.EarlyResponse _) {
        // The engine may respond as soon as it has read the end of the archive.
      }
      requireSuccess(upload);
    }
  }

  private void requireSuccess(EngineExchange response) throws IOException {
    response.awaitResponse();
    int code = response.getStatusCode();
    if (code == 200) {
      return;
    }
    InputStream in = response.getBody();
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    try {
      for (int next = in.read(); next >= 0 && body.size() < MAX_TEXT; next = in.read()) {
        body.write(next);
      }
    } catch (IOException _) {
      // An engine that leaves the rest of an upload unread resets the connection after its
      // response.
    }
    String text = EngineFailures.text(new DockerException(body.toString(UTF_8), code));
    throw code == 404 && !text.matches("(?is)no such container(?!:path).*|no container with.*")
        ? new NoSuchFileException(path)
        : new IOException("the container engine reports: " + text);
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (exchange != null) {
      exchange.close();
    }
  }
}
