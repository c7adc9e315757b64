<!-- Configures logging for the tests of all modules. By default, only warnings and errors are logged. -->
<configuration>
  <appender name="stdout" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Ratis logs a warning for every attempt to reach a manager that a test has stopped or disconnected. -->
  <logger name="org.apache.ratis" level="ERROR"/>
  <root level="${test.log:-WARN}">
    <appender-ref ref="stdout"/>
  </root>
</configuration>
