package io.swarm4j.docker.internal.image;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PullErrorsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Get "http://localhost:5000/v2/": dial tcp 127.0.0.1:5000: connect: connection refused | proxy settings
          dial tcp: lookup registry.test on 127.0.0.53:53: no such host                         | name server
          proxyconnect tcp: dial tcp 192.0.2.1:3128: connect: network is unreachable            | proxy settings
          tls: failed to verify certificate: x509: certificate signed by unknown authority      | certs.d
          http: server gave HTTP response to HTTPS client                                       | as insecure
          toomanyrequests: You have reached your pull rate limit                                | rate limit
          unexpected status from HEAD request: 429 Too Many Requests                            | rate limit
          no matching manifest for linux/arm64 in the manifest list entries                     | the platform
          no match for platform in manifest: not found                                          | the platform
          pull access denied for team/app, repository does not exist                            | name and tag
          manifest for registry.test/app:9 not found: manifest unknown                          | name and tag
          Head "https://registry.test/v2/app/manifests/1": no basic auth credentials            | the login
          unexpected status from HEAD request: 401 Unauthorized                                 | the login
          failed to register layer: write /usr/bin/app: no space left on device                 | free some space
          failed to resolve reference "registry.test/x509:1": unexpected EOF                    | docker pull
          """)
  void theEnginesErrorIsKeptAndFollowedByItsRemedy(String error, String remedy) {
    String message = PullErrors.explain(error);

    assertThat(message).startsWith(error + "; ");
    assertThat(message.substring(error.length())).contains(remedy);
  }
}
