<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.github.firndb</groupId>
  <artifactId>firn-server</artifactId>
  <version>{{.Version}}</version>
  <name>Firn server</name>
  <description>{{.Summary}}</description>
  <url>{{.Home}}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <comments>Third-party code is under the licenses in META-INF/THIRD-PARTY-LICENSES.</comments>
    </license>
  </licenses>
  <developers>
    <developer>
      <id>firndb</id>
      <name>The Firn project</name>
      <url>{{.Home}}</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:{{.Home}}.git</connection>
    <developerConnection>scm:git:{{.Home}}.git</developerConnection>
    <url>{{.Home}}</url>
  </scm>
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
