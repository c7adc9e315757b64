<?xml version="1.0" encoding="UTF-8"?>
<!--
  The bill of materials that users import. It manages only the versions of Swarm4J's own modules. It has no parent,
  because importing it would otherwise force the parent's third-party versions on the user's project.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.swarm4j</groupId>
  <artifactId>swarm4j-bom</artifactId>
  <version>0.8.0-SNAPSHOT</version>
  <packaging>pom</packaging>

  <name>Swarm4J BOM</name>
  <description>The versions of all Swarm4J modules, to be imported.</description>
  <url>${project.home}</url>
  <licenses>
    <license>
      <name>Apache License, Version 2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Swarm4J maintainers</name>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:${project.home}</connection>
    <url>${project.home}</url>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-core</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-scheduler</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-network</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-process</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-programs</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-images</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-docker</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-jackson</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm4j-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm4j-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.swarm4j</groupId>
        <artifactId>swarm-api</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <plugin>
        <!--
          This module has nothing to format. The plugin is declared so that spotless:apply works on the whole reactor.
        -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.11.0</version>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
