<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.firndb</groupId>
    <artifactId>firn-parent</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>firn-axon</artifactId>
  <name>Firn storage engine for Axon Framework</name>

  <properties>
    <module.name>io.github.firndb.axon</module.name>
    <maven.compiler.release>21</maven.compiler.release>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.firndb</groupId>
      <artifactId>firn-client</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
