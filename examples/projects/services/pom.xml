<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>3.5.16</version>
    <relativePath/>
  </parent>

  <groupId>shop</groupId>
  <artifactId>services</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <description>A shop of ordinary services. Only the module "tests" knows Swarm4J.</description>

  <modules>
    <module>prices</module>
    <module>orders</module>
    <module>gateway</module>
    <module>tests</module>
  </modules>

  <properties>
    <java.version>25</java.version>
    <grpc.version>1.85.1</grpc.version>
    <zookeeper.version>3.9.6</zookeeper.version>
  </properties>

  <build>
    <finalName>${project.artifactId}</finalName>
    <sourceDirectory>src</sourceDirectory>
    <testSourceDirectory>test</testSourceDirectory>
  </build>
</project>
