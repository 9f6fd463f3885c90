<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.firndb</groupId>
  <artifactId>firn-server</artifactId>
  <version>{{.Version}}</version>
  <description>{{.Summary}}</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <comments>Third-party code is under the licenses in META-INF/THIRD-PARTY-LICENSES.</comments>
    </license>
  </licenses>
  <profiles>
  {{- range .Targets}}
    <profile>
      <id>{{.Classifier}}</id>
      <activation>
        <os>
          <family>{{.Family}}</family>
          <arch>{{.Arch}}</arch>
        </os>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.github.firndb</groupId>
          <artifactId>firn-server</artifactId>
          <version>{{$.Version}}</version>
          <classifier>{{.Classifier}}</classifier>
        </dependency>
      </dependencies>
    </profile>
  {{- end}}
  </profiles>
</project>
