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

  <artifactId>swarm-network</artifactId>

  <name>Swarm4J Network</name>
  <description>Addresses, ports, service discovery, load balancing and data planes.</description>

  <properties>
    <module.name>io.swarm4j.network</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-unix-common</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-codec-dns</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.swarm4j</groupId>
      <artifactId>swarm-core</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Adds Netty's licence and its GraalVM native-image hints to the jar. The hints get the relocated names. -->
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>native-image-hints-of-netty</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property name="hints" value="${project.build.outputDirectory}/META-INF/native-image/io.swarm4j/swarm-network"/>
                <copy file="${project.basedir}/../LICENSE" todir="${project.build.outputDirectory}/META-INF"/>
                <delete dir="${hints}"/>
                <copy todir="${hints}">
                  <zipfileset src="${io.netty:netty-common:jar}" includes="META-INF/native-image/**"/>
                  <zipfileset src="${io.netty:netty-buffer:jar}" includes="META-INF/native-image/**"/>
                  <zipfileset src="${io.netty:netty-transport:jar}" includes="META-INF/native-image/**"/>
                  <zipfileset src="${io.netty:netty-codec-base:jar}" includes="META-INF/native-image/**"/>
                  <zipfileset src="${io.netty:netty-transport-classes-epoll:jar}" includes="META-INF/native-image/**"/>
                  <globmapper from="META-INF/native-image/io.netty/*" to="*"/>
                  <filterchain>
                    <tokenfilter>
                      <replacestring from="io.netty." to="io.swarm4j.network.shaded.io.netty."/>
                      <replacestring from="libnetty_" to="libio_swarm4j_network_shaded_netty_"/>
                    </tokenfilter>
                  </filterchain>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!--
          Shades and relocates Netty, so that it cannot conflict with an application's version. Netty's native libraries
          are renamed too, because Netty derives their names from the prefix of its packages.
        -->
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <dependencyReducedPomLocation>${project.build.directory}/dependency-reduced-pom.xml</dependencyReducedPomLocation>
              <artifactSet>
                <includes>
                  <include>io.netty:*</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>io.netty</pattern>
                  <shadedPattern>io.swarm4j.network.shaded.io.netty</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>META-INF/native/libnetty</pattern>
                  <shadedPattern>META-INF/native/libio_swarm4j_network_shaded_netty</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <!--
                    Only the timeout handlers are needed. The rest is mostly TLS support, and would be a sixth of the
                    jar.
                  -->
                  <artifact>io.netty:netty-handler</artifact>
                  <includes>
                    <include>io/netty/handler/timeout/**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>io.netty:*</artifact>
                  <excludes>
                    <exclude>META-INF/INDEX.LIST</exclude>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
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
</project>
