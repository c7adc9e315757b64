<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.swarm4j</groupId>
    <artifactId>swarm4j-parent</artifactId>
    <version>0.13.0-SNAPSHOT</version>
  </parent>

  <artifactId>swarm-core</artifactId>

  <name>Swarm4J Core</name>
  <description>Model, store, control loop, orchestrator, dispatcher and agent.</description>

  <properties>
    <module.name>io.swarm4j.core</module.name>
    <!--
      Lists the records that have gained components since a release, each with the number of components that it had
      then. The build step FormerFactories restores the builder factory methods with those signatures.
    -->
    <former.factories>
      io.swarm4j.model.ClusterSpec:18
      io.swarm4j.model.ContainerSpec:31
      io.swarm4j.model.JobPolicy:6
      io.swarm4j.model.ClusterSpec:19
      io.swarm4j.model.NodeDescription:11
      io.swarm4j.model.NodeDescription:16
      io.swarm4j.model.Service:13
      io.swarm4j.model.Service:15
      io.swarm4j.model.TaskStatus:7
      io.swarm4j.model.TaskStatus:8
      io.swarm4j.model.UpdatePolicy:8
    </former.factories>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>former-factories</id>
            <phase>compile</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.home}/bin/java</executable>
              <classpathScope>compile</classpathScope>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>${project.basedir}/src/build/java/FormerFactories.java</argument>
                <argument>${project.build.directory}/generated-sources/annotations</argument>
                <argument>${project.build.outputDirectory}</argument>
                <classpath/>
                <argument>${former.factories}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Packages the test fixtures in io.swarm4j.testing for the tests of other modules. -->
            <id>test-support</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>io.swarm4j.core.tests</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.moditect</groupId>
        <artifactId>moditect-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!--
        Reduces the test jar to the test kit for runtimes, which docs/extending.md describes. The other fixtures, the project's
        JUnit extensions and its log configuration must not reach the tests of users.
      -->
      <id>release</id>
      <properties>
        <test.kit>%regex[io/swarm4j/testing/(RuntimeContract|TestProgram|TestTask|ShellPrograms|HttpProgram|CollectedLog|WatchedTime|ForwardingTime|Feature)[.$].*]</test.kit>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <skip>false</skip>
                  <testIncludes>
                    <testInclude>${test.kit}</testInclude>
                  </testIncludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>test-support</id>
                <configuration>
                  <includes>
                    <include>${test.kit}</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>test-kit-sources</id>
                <goals>
                  <goal>test-jar-no-fork</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>${test.kit}</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
