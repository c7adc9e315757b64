package io.swarm4j.server.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.engine.internal.routes.VolumeTransferRoutes;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.Amounts;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.os.internal.DirectorySync;
import io.swarm4j.time.RealTime;
import io.swarm4j.time.Time;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.URLEncoder;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Objects;

/**
 * Sends one request of {@code swarm4j volume} that moves, archives or restores a volume, and shows
 * its progress. The methods block, and report each failure as a {@link SwarmException}.
 */
public final class VolumeTransfer {
  private static final int CHUNK = 64 * 1024;
  private static final long REPORT_NANOS = Duration.ofSeconds(1).toNanos();

  private final NodeSocket socket;
  private final String path;
  private final String query;
  private final PrintWriter progress;
  private final Time time = new RealTime();
  private long reportedAt = time.nanoTime();
  private long bytes;

  public VolumeTransfer(NodeSocket socket, String volume, String scope, PrintWriter progress) {
    this.socket = socket;
    this.path = "/swarm4j/volumes/" + URLEncoder.encode(volume, UTF_8).replace("+", "%20");
    this.query = "?" + NodeSocket.parameter("scope", scope);
    this.progress = progress;
  }

  /** Moves the volume, and returns the node's confirmation. */
  String move(String node) {
    try {
      return receive(
          "POST " + path + "/move" + query + "&" + NodeSocket.parameter("node", node),
          OutputStream.nullOutputStream());
    } catch (IOException broken) {
      throw new UnavailableException(
          "the connection to the node broke ("
              + reason(broken)
              + "), but the move may continue; run docker volume inspect to see its state",
          broken);
    }
  }

  /** Writes an archive to a stream. An archive that fails lacks its end marker. */
  public void archive(boolean pause, OutputStream out) {
    try {
      receive("GET " + path + "/archive" + query + "&pause=" + pause, out);
      out.flush();
      progress.println(Amounts.bytes(bytes) + " archived");
    } catch (IOException broken) {
      throw incomplete(broken);
    }
  }

  /** Writes an archive to a file of its owner, which gets its name only once it is complete. */
  void archive(boolean pause, Path file) {
    try {
      if (Files.exists(file) && !Files.isRegularFile(file)) {
        throw new SwarmException(
            file + " is not a regular file; name a file, or - for the standard output");
      }
      Path folder = file.toAbsolutePath().resolveSibling(".");
      // A temporary file is private to its owner.
      Path partial = Files.createTempFile(folder, "." + file.getFileName() + ".", ".partial");
      partial.toFile().deleteOnExit();
      try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
        archive(pause, out);
        out.getFD().sync();
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
        DirectorySync.sync(folder);
      } finally {
        Files.deleteIfExists(partial);
      }
    } catch (IOException failure) {
      throw new SwarmException(
          "the archive "
              + file
              + " cannot be written ("
              + failure
              + "); check the folder and its free space",
          failure);
    }
  }

  private static SwarmException incomplete(IOException broken) {
    return new SwarmException(
        "the archive is incomplete ("
            + reason(broken)
            + "); check the node and the free space, and try again",
        broken);
  }

  private static String reason(IOException failure) {
    return Objects.requireNonNullElse(failure.getMessage(), "the response has ended early");
  }

  /** Sends a request for frames, copies their data, and returns the message of the last frame. */
  private String receive(String request, OutputStream data) throws IOException {
    try (SocketChannel channel = socket.connect()) {
      // HTTP/1.0 spares the decoding of chunks.
      Channels.newOutputStream(channel)
          .write((request + "&frames=1 HTTP/1.0\r\n\r\n").getBytes(UTF_8));
      DataInputStream in =
          new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel), CHUNK));
      StringBuilder head = new StringBuilder();
      while (head.indexOf("\r\n\r\n") < 0) {
        head.append((char) in.readUnsignedByte());
      }
      if (head.indexOf("HTTP/1.1 200") != 0) {
        return NodeSocket.body(
            (head + new String(in.readAllBytes(), ISO_8859_1)).getBytes(ISO_8859_1));
      }
      while (true) {
        int kind = in.readInt() >>> 24;
        byte[] content = new byte[in.readInt()];
        in.readFully(content);
        switch (kind) {
          case VolumeTransferRoutes.DATA -> {
            data.write(content);
            report(bytes + content.length);
          }
          case VolumeTransferRoutes.PROGRESS ->
              progress.println(
                  Amounts.bytes(Long.parseLong(new String(content, UTF_8))) + " copied");
          case VolumeTransferRoutes.DONE -> {
            return Printable.lines(new String(content, UTF_8));
          }
          default -> throw new SwarmException(new String(content, UTF_8));
        }
      }
    }
  }

  private void report(long total) {
    bytes = total;
    if (time.nanoTime() - reportedAt >= REPORT_NANOS) {
      reportedAt = time.nanoTime();
      progress.println(Amounts.bytes(bytes) + " copied");
    }
  }

  /** Restores the volume from a file, and returns the node's confirmation. */
  String restore(String node, Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return restore(node, in);
    } catch (IOException failure) {
      throw unreadable(failure);
    }
  }

  /** Restores the volume from a stream, and returns the node's confirmation. */
  String restore(String node, InputStream tar) {
    try (SocketChannel channel = socket.connect()) {
      OutputStream out = Channels.newOutputStream(channel);
      try {
        out.write(
            ("PUT "
                    + path
                    + "/archive"
                    + query
                    + "&"
                    + NodeSocket.parameter("node", node)
                    + " HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n")
                .getBytes(UTF_8));
        byte[] buffer = new byte[CHUNK];
        for (int count = -1; count != 0; report(bytes + count)) {
          count = read(tar, buffer);
          out.write((Integer.toHexString(count) + "\r\n").getBytes(UTF_8));
          out.write(buffer, 0, count);
          out.write("\r\n".getBytes(UTF_8));
        }
        progress.println(Amounts.bytes(bytes) + " sent");
      } catch (IOException _) {
        // The node closes the connection after a refusal, which its response describes.
      }
      return NodeSocket.body(response(Channels.newInputStream(channel)));
    } catch (IOException broken) {
      throw new UnavailableException(
          "the connection to the node broke ("
              + reason(broken)
              + "), so the volume has either its former or its restored files; run the command again",
          broken);
    }
  }

  /** Reads a response, after which the node may reset the connection. */
  private static byte[] response(InputStream in) throws IOException {
    ByteArrayOutputStream response = new ByteArrayOutputStream();
    try {
      in.transferTo(response);
    } catch (IOException reset) {
      if (response.size() == 0) {
        throw reset;
      }
    }
    if (response.size() == 0) {
      throw new EOFException();
    }
    return response.toByteArray();
  }

  private static int read(InputStream tar, byte[] buffer) {
    try {
      return Math.max(0, tar.read(buffer));
    } catch (IOException failure) {
      throw unreadable(failure);
    }
  }

  private static SwarmException unreadable(IOException failure) {
    return new SwarmException(
        "the archive cannot be read ("
            + failure
            + "); name a tar archive, or - for the standard input",
        failure);
  }
}
