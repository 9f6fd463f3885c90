<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.firndb</groupId>
    <artifactId>firn-parent</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>firn-spring-boot-starter</artifactId>
  <name>Firn starter for Spring Boot</name>

  <properties>
    <module.name>io.github.firndb.spring</module.name>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.firndb</groupId>
      <artifactId>firn-client</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
