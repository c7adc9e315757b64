<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.swarm4j</groupId>
    <artifactId>swarm4j-parent</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>

  <artifactId>swarm-api</artifactId>

  <name>Swarm4J API</name>
  <description>All of Swarm4J in one dependency. The tests of its parts are here.</description>

  <properties>
    <module.name>io.swarm4j.all</module.name>
    <surefire.forkCount>2</surefire.forkCount>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-embedded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-junit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-process</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-docker</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-node</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-jackson</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm4j-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- what the released version needs, which RollingUpgradeTest runs -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.testcontainers</groupId>
      <artifactId>testcontainers</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <!-- The parts have all classes. One left here by another build would hide theirs. -->
            <id>classes-of-its-own</id>
            <phase>initialize</phase>
            <goals>
              <goal>clean</goal>
            </goals>
            <configuration>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets>
                <fileset>
                  <directory>${project.build.outputDirectory}</directory>
                </fileset>
              </filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Maven Central wants these of every jar, also of one without classes. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>no-sources</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>sources</classifier>
                </configuration>
              </execution>
              <execution>
                <id>no-javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
                <configuration>
                  <classifier>javadoc</classifier>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
