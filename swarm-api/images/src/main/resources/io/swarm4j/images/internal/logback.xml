<!-- For the JVMs of Kafka, if Logback is on their class path: by itself it would log every request. -->
<configuration>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>[%d] %p %m \(%c\)%n</pattern>
    </encoder>
  </appender>
  <root level="${log4j2.level}">
    <appender-ref ref="console"/>
  </root>
</configuration>
