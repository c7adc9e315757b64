package io.swarm4j.node.internal.rpc;

import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import org.apache.ratis.thirdparty.io.grpc.Compressor;
import org.apache.ratis.thirdparty.io.grpc.CompressorRegistry;

/**
 * A gzip compressor that pads the start of each message. At level DEBUG, gRPC logs the first 64
 * bytes of what is sent; in a request to join, the secret of the token would be among them.
 */
final class PaddedGzipCompressor implements Compressor {
  private static final String GZIP = "gzip";
  private static final int FILLER = 128;

  /** Magic number, deflate, an extra field, no time, no flags, unknown system, its length. */
  private static final byte[] HEADER = {
    0x1f, (byte) 0x8b, 8, 4, 0, 0, 0, 0, 0, (byte) 0xff, (byte) FILLER, 0
  };

  /** The registry that has this alone. */
  static CompressorRegistry registry() {
    CompressorRegistry registry = CompressorRegistry.newEmptyInstance();
    registry.register(new PaddedGzipCompressor());
    return registry;
  }

  /** Its name in the options of a call. */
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

  /** What comes after the header. */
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

    /** Lowest byte first. */
    private void writeInt(long value) throws IOException {
      for (int shift = 0; shift < 32; shift += 8) {
        out.write((int) (value >>> shift) & 0xff);
      }
    }
  }
}
