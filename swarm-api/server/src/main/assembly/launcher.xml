<?xml version="1.0" encoding="UTF-8"?>
<!--
  Builds lib/swarm4j.jar, which has no classes. Its manifest lists the jars of this build, so jars that an earlier
  version has left in the same directory are never on the class path.
-->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>launcher</id>
  <formats>
    <format>jar</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <files>
    <file>
      <source>../../LICENSE</source>
      <outputDirectory>META-INF</outputDirectory>
    </file>
  </files>
</assembly>
