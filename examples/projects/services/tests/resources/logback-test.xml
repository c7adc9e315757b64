<!-- Configures logging for the tests, and for the programs that are started from the test class path. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.zookeeper.server.quorum.QuorumPeer" level="info"/>
  <root level="warn">
    <appender-ref ref="console"/>
  </root>
</configuration>
