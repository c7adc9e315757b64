<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>shop</groupId>
  <artifactId>projects</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <name>Samples and fixtures</name>
  <description>Applications that have Swarm4J as a dependency, each with a pom of its own.</description>

  <modules>
    <module>plain</module>
    <module>containers</module>
    <module>machines</module>
    <module>first-test</module>
    <module>spring-boot-3</module>
    <module>cluster</module>
    <module>tomcat</module>
    <module>services</module>
    <module>platform</module>
    <module>payments</module>
    <module>accounts</module>
    <module>clients</module>
    <module>failover</module>
    <module>../tools/fixtures/everything</module>
    <module>../tools/fixtures/java-runtimes</module>
    <module>../tools/fixtures/modular</module>
    <module>../tools/fixtures/libraries</module>
    <module>../tools/fixtures/spring-boot-4</module>
    <module>../tools/fixtures/spring-jersey</module>
    <module>../tools/fixtures/spring-mvc-kotlin</module>
    <module>../tools/fixtures/testng</module>
  </modules>
</project>
