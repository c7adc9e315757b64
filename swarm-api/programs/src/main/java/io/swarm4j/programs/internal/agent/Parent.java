package io.swarm4j.programs.internal.agent;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.concurrent.ConcurrentLinkedDeque;

/**
 * Asks the JVM of the node, on the calling thread. The connections are plain sockets: a channel,
 * used within another channel's operation, would make that operation uninterruptible.
 */
public final class Parent {
  /** {@code NAME}: its addresses, separated by blanks. */
  public static final String RESOLVE = "resolve";

  /** {@code ADDRESS}: its name. */
  public static final String NAME = "name";

  /** {@code PORT}: the port of the machine that is to stand for it; 0 for any. */
  public static final String PLACE = "place";

  /** {@code PORT MACHINE-PORT TCP SERVES}: notes a bound port, and whether it serves TCP. */
  public static final String BOUND = "bound";

  /** {@code ADDRESS PORT SOURCE-PORT}: the address and port that a connection has to go to. */
  public static final String CONNECT = "connect";

  /** {@code ADDRESS PORT}: the address and port that datagrams have to go to. */
  public static final String SEND = "send";

  /** {@code MACHINE-PORT}: the address of the task that has connected from it; empty for none. */
  public static final String CALLER = "caller";

  /** {@code MACHINE-PORT}: the address and port that it stands for; empty for none. */
  public static final String SENDER = "sender";

  /** Begins an answer that is a refusal, and is followed by the reason. */
  public static final String REFUSED = "!";

  private static final ConcurrentLinkedDeque<Parent> IDLE = new ConcurrentLinkedDeque<>();

  private final Socket socket = new Socket(Proxy.NO_PROXY);

  private Parent() {}

  static boolean isAt(InetAddress address, int port) {
    return port == Settings.PORT && address.equals(Addresses.MACHINE);
  }

  /**
   * The parent's answer.
   *
   * @throws ConnectException with the reason, if the parent refuses
   */
  static String ask(String question, String arguments) throws IOException {
    boolean interrupted = Thread.interrupted(); // else a virtual thread would close the socket
    Parent idle = IDLE.poll();
    Parent link = idle == null ? new Parent() : idle;
    String answer;
    try {
      if (idle == null) {
        link.socket.setTcpNoDelay(true);
        link.socket.connect(new InetSocketAddress(Addresses.MACHINE, Settings.PORT));
        link.write(Settings.TOKEN);
      }
      link.write(question + " " + arguments);
      answer = DataInputStream.readUTF(link.input());
    } catch (IOException broken) {
      link.socket.close();
      throw new IOException("the node of this task does not answer: " + broken, broken);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
    IDLE.push(link);
    if (answer.startsWith(REFUSED)) {
      throw new ConnectException(answer.substring(REFUSED.length()));
    }
    return answer;
  }

  private void write(String text) throws IOException {
    new DataOutputStream(socket.getOutputStream()).writeUTF(text);
  }

  /** Nothing follows an answer, so the buffer need not be kept. */
  private DataInputStream input() throws IOException {
    return new DataInputStream(new BufferedInputStream(socket.getInputStream(), 256));
  }
}
