package io.swarm4j.examples.bench;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A program or module that a benchmark needs on this machine.
 *
 * @param file the path at which Debian installs it
 * @param debianPackage the Debian package that provides it
 */
record Program(String file, String debianPackage) {
  static final Program DNSPERF = new Program("/usr/bin/dnsperf", "dnsperf");
  static final Program ETCD = new Program("/usr/bin/etcd", "etcd-server");
  static final Program HAPROXY = new Program("/usr/sbin/haproxy", "haproxy");
  static final Program IPERF = new Program("/usr/bin/iperf3", "iperf3");
  static final Program NFT = new Program("/usr/sbin/nft", "nftables");
  static final Program NGINX = new Program("/usr/sbin/nginx", "nginx-light");
  static final Program NGINX_STREAM =
      new Program("/usr/lib/nginx/modules/ngx_stream_module.so", "libnginx-mod-stream");
  static final Program WRK = new Program("/usr/bin/wrk", "wrk");

  boolean isInstalled() {
    return Files.isReadable(Path.of(file));
  }

  @Override
  public String toString() {
    return file + " (Debian package " + debianPackage + ")";
  }
}
