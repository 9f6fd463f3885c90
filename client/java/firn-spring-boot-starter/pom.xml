<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.firndb</groupId>
    <artifactId>firn-parent</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>firn-spring-boot-starter</artifactId>
  <name>Firn starter for Spring Boot</name>
  <description>Configures the Firn client, its workers and its health check in a Spring Boot application.</description>

  <properties>
    <module.name>io.github.firndb.spring</module.name>
    <!-- The oldest that is supported. Gradle would take a higher one in place of the platform's. -->
    <spring-boot.required>3.5.0</spring-boot.required>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.github.firndb</groupId>
      <artifactId>firn-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter</artifactId>
      <version>${spring-boot.required}</version>
    </dependency>
    <!-- Brings the Jackson that suits the application's version of Spring Boot. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-json</artifactId>
      <version>${spring-boot.required}</version>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-health</artifactId>
      <version>${spring-boot.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- Has the health classes of Spring Boot 3. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-actuator</artifactId>
      <version>3.5.16</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-test</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- Brings the spring-tx of this version of Spring Boot. -->
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-jdbc</artifactId>
      <version>${spring-boot.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <version>2.6.260</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.springframework.boot</groupId>
              <artifactId>spring-boot-configuration-processor</artifactId>
              <version>${spring-boot.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Is active where the sources are, and so not for those who depend on this module. -->
    <profile>
      <id>own-build</id>
      <activation>
        <file>
          <exists>${basedir}/src/main/java/io/github/firndb</exists>
        </file>
      </activation>
      <properties>
        <spring-boot.required>${spring-boot.version}</spring-boot.required>
      </properties>
    </profile>
  </profiles>
</project>
