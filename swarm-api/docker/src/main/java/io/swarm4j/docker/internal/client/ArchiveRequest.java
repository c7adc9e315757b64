package io.swarm4j.docker.internal.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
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
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;

/**
 * One request that streams files from or to a container. The request has a connection of its own,
 * because docker-java can neither interrupt a transfer nor report an error that the engine sends
 * before the end of an upload.
 *
 * <p>The methods block without a timeout, and an interrupt closes the connection. Only {@link
 * #close} is thread-safe. A path that does not exist causes a {@link NoSuchFileException}.
 */
public final class ArchiveRequest implements Closeable {
  private static final int BUFFER = 256 * 1024;
  private static final int MAX_TEXT = 16 * 1024;

  private final RawConnection connection;
  private final InputStream in;
  private final String target;
  private final String path;
  private int status;

  /** Connects to the engine, for a request about a path in a container. */
  public ArchiveRequest(EngineConnection engine, String container, String path) throws IOException {
    this.target = "/" + engine.version() + EngineConnection.archivePath(container, path);
    this.path = path;
    this.connection = RawConnection.open(engine.address());
    this.in = new BufferedInputStream(connection.in());
  }

  /** Requests the files at the path. */
  public TarReader download() throws IOException {
    // HTTP/1.0 spares the decoding of chunks. The reader detects a truncated archive by itself.
    send("GET " + target + " HTTP/1.0\r\nHost: docker\r\n\r\n");
    requireSuccess(readStatus());
    return new TarReader(in);
  }

  /**
   * Begins to unpack files into the folder at the path. The files keep their numeric owners, and
   * never replace a folder.
   */
  public Upload upload() throws IOException {
    send(
        "PUT "
            + target
            + "&copyUIDGID=false&noOverwriteDirNonDir=true HTTP/1.1\r\nHost: docker\r\n"
            + "Content-Type: application/x-tar\r\nTransfer-Encoding: chunked\r\n"
            + "Connection: close\r\n\r\n");
    return new Upload();
  }

  /** Takes the files of an upload. */
  public final class Upload implements Archive.Sink {
    private final Chunks chunks = new Chunks();
    private final TarWriter tar = new TarWriter(new BufferedOutputStream(chunks, BUFFER));

    private Upload() {}

    @Override
    public void add(TarEntry entry, InputStream content) throws IOException {
      tar.add(entry, content);
    }

    /** Ends the upload, and waits until the engine has unpacked all files. */
    public void finish() throws IOException {
      tar.finish();
      chunks.writeChunk(new byte[0], 0, 0);
      requireSuccess(readStatus());
    }
  }

  /** Writes a body in HTTP's chunked encoding. */
  private final class Chunks extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (length > 0) {
        writeChunk(bytes, offset, length);
      }
    }

    void writeChunk(byte[] bytes, int offset, int length) throws IOException {
      try {
        send(Integer.toHexString(length) + "\r\n");
        connection.out().write(bytes, offset, length);
        send("\r\n");
      } catch (IOException broken) {
        // The engine closes the connection after an error, which its response then describes.
        requireSuccess(readStatus());
        if (length > 0) {
          throw broken;
        }
      }
    }
  }

  private void send(String text) throws IOException {
    connection.out().write(text.getBytes(ISO_8859_1));
  }

  /** Returns the status of the response. The first call reads the response's head. */
  private int readStatus() throws IOException {
    StringBuilder head = new StringBuilder();
    while (status == 0) {
      int next;
      try {
        next = in.read();
      } catch (IOException broken) {
        throw new IOException("the connection to the container engine broke: " + broken, broken);
      }
      if (next < 0 || head.length() > MAX_TEXT) {
        throw new EOFException("the container engine closed the connection without a response");
      }
      head.append((char) next);
      if (head.indexOf("\r\n\r\n", head.length() - 4) >= 0) {
        status =
            head.toString().matches("(?s)HTTP/\\S{3} [1-5][0-9]{2}.*")
                ? Integer.parseInt(head, 9, 12, 10)
                : 502;
      }
    }
    return status;
  }

  private void requireSuccess(int code) throws IOException {
    if (code == 200) {
      return;
    }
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
  public void close() throws IOException {
    connection.close();
  }
}
