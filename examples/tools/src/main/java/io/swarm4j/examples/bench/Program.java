package io.swarm4j.examples.bench;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A program or module that a benchmark needs on this machine.
 *
 * @param file the path of the program or module
 * @param debianPackage the Debian package that provides it
 */
record Program(String file, String debianPackage) {
  static final Program DNSPERF = new Program("/usr/bin/dnsperf", "dnsperf");
  static final Program ETCD = new Program(onPath("etcd"), "etcd-server");
  static final Program HAPROXY = new Program("/usr/sbin/haproxy", "haproxy");
  static final Program IPERF = new Program("/usr/bin/iperf3", "iperf3");
  static final Program KILL = new Program(onPath("kill"), "procps");
  static final Program NFT = new Program("/usr/sbin/nft", "nftables");
  static final Program NGINX = new Program("/usr/sbin/nginx", "nginx-light");
  static final Program NGINX_STREAM =
      new Program("/usr/lib/nginx/modules/ngx_stream_module.so", "libnginx-mod-stream");
  static final Program POSTGRESQL = new Program(onPath("pg_config"), "postgresql");
  static final Program SS = new Program(onPath("ss"), "iproute2");
  static final Program WRK = new Program("/usr/bin/wrk", "wrk");

  /**
   * Returns the first program with this name on the {@code PATH}, so that a newer version than
   * Debian's can be measured. If there is none, returns the path at which Debian installs it.
   */
  private static String onPath(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
        .map(folder -> new File(folder, name))
        .filter(file -> file.isAbsolute() && file.isFile() && file.canExecute())
        .map(File::getPath)
        .findFirst()
        .orElse("/usr/bin/" + name);
  }

  boolean isInstalled() {
    return Files.isReadable(Path.of(file));
  }

  @Override
  public String toString() {
    return file + " (Debian package " + debianPackage + ")";
  }
}
