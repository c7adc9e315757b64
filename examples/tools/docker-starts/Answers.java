import java.io.IOException;
import java.net.Socket;

final class Answers {
  private static final long POLL_MILLIS = 10;

  private Answers() {}

  /** Polls a local port until a server sends something. */
  static void await(int port) throws InterruptedException {
    while (true) {
      try (Socket socket = new Socket("127.0.0.1", port)) {
        if (socket.getInputStream().read() >= 0) {
          return;
        }
      } catch (IOException closed) {
        // The port is not open yet.
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
