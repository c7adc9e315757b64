package io.swarm4j.node.internal.rpc;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import org.apache.ratis.thirdparty.io.grpc.Compressor;
import org.apache.ratis.thirdparty.io.grpc.CompressorRegistry;

/**
 * A gzip compressor that inserts padding at the start of each message. At the log level DEBUG, gRPC
 * logs the first 64 bytes that it sends. Without the padding, these bytes would include the secret
 * of the join token.
 */
final class PaddedGzipCompressor implements Compressor {
  private static final String GZIP = "gzip";
  private static final int FILLER = 128;

  /**
   * The gzip header. It consists of the magic number, the deflate method, the flag for an extra
   * field, a zero timestamp, no extra flags, an unknown operating system, and the length of the
   * extra field that holds the padding.
   */
  private static final byte[] HEADER = {
    0x1f, (byte) 0x8b, 8, 4, 0, 0, 0, 0, 0, (byte) 0xff, (byte) FILLER, 0
  };

  /** Returns a registry that contains only this compressor. */
  static CompressorRegistry registry() {
    CompressorRegistry registry = CompressorRegistry.newEmptyInstance();
    registry.register(new PaddedGzipCompressor());
    return registry;
  }

  /** Returns the name by which the options of a call select this compressor. */
  static String name() {
    return GZIP;
  }

  @Override
  public String getMessageEncoding() {
    return GZIP;
  }

  @Override
  public OutputStream compress(OutputStream target) throws IOException {
    target.write(HEADER);
    target.write(new byte[FILLER]);
    return new Body(target);
  }

  /** Writes the compressed data and the gzip trailer, which follow the padded header. */
  private static final class Body extends DeflaterOutputStream {
    private final CRC32 sum = new CRC32();
    private boolean finished;

    Body(OutputStream target) {
      super(target, new Deflater(Deflater.DEFAULT_COMPRESSION, true));
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      super.write(bytes, offset, length);
      sum.update(bytes, offset, length);
    }

    @Override
    public void finish() throws IOException {
      if (finished) {
        return;
      }
      finished = true;
      super.finish();
      writeInt(sum.getValue());
      writeInt(def.getTotalIn());
      def.end();
    }

    /** Writes a 32-bit value in little-endian byte order. */
    private void writeInt(long value) throws IOException {
      for (int shift = 0; shift < 32; shift += 8) {
        out.write((int) (value >>> shift) & 0xff);
      }
    }
  }
}
