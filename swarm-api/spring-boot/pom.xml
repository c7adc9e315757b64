<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.swarm4j</groupId>
    <artifactId>swarm4j-parent</artifactId>
    <version>0.13.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>swarm4j-spring-boot-starter</artifactId>

  <name>Swarm4J Spring Boot Starter</name>
  <description>Runs a swarm as a bean of an application with Spring Boot 3.5 or 4.</description>

  <properties>
    <module.name>io.swarm4j.spring</module.name>
    <!-- Actuator binds the arguments of an endpoint by their names. -->
    <maven.compiler.parameters>true</maven.compiler.parameters>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-embedded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-node</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-jackson</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-micrometer</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Spring Boot and Jackson are optional, because the application provides its own versions. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-web</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>jakarta.ws.rs</groupId>
      <artifactId>jakarta.ws.rs-api</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <optional>true</optional>
    </dependency>
    <!-- Spring Boot 3 and 4 have different health indicator types, so this module compiles against both. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <optional>true</optional>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>

    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-node</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-programs</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <!-- The extension that captures the output in other modules would make Spring's OutputCapture see each line twice. -->
            <configurationParameters>
              junit.jupiter.execution.timeout.testable.method.default = 300 s
              junit.jupiter.execution.timeout.mode = disabled_on_debug
            </configurationParameters>
          </properties>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
