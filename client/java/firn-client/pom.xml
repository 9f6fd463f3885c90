<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.github.firndb</groupId>
    <artifactId>firn-parent</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>firn-client</artifactId>
  <name>Firn client</name>
  <description>The JVM client of Firn, an event-sourcing database.</description>

  <properties>
    <module.name>io.github.firndb</module.name>
    <jackson2.version>2.23.1</jackson2.version>
    <jackson3.version>3.3.1</jackson3.version>
    <!-- That of Spring Boot 3.5.0. Gradle would take a higher one in place of the platform's. -->
    <httpcore.required>5.3.4</httpcore.required>
    <jackson2.sources>${project.build.directory}/generated-sources/jackson2</jackson2.sources>
    <opentelemetry.version>1.69.1</opentelemetry.version>
  </properties>

  <dependencies>
    <!-- Only its HTTP/1.1 parser is used. -->
    <dependency>
      <groupId>org.apache.httpcomponents.core5</groupId>
      <artifactId>httpcore5</artifactId>
      <version>${httpcore.required}</version>
    </dependency>
    <!-- Is copied into the jar, and so users need none of their own. -->
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-core</artifactId>
      <version>${jackson3.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson3.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson2.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jsr310</artifactId>
      <version>${jackson2.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.datatype</groupId>
      <artifactId>jackson-datatype-jdk8</artifactId>
      <version>${jackson2.version}</version>
      <optional>true</optional>
    </dependency>
    <!-- These two bring kotlin-reflect. .ci/gradle runs the tests in src/test/kotlin. -->
    <dependency>
      <groupId>tools.jackson.module</groupId>
      <artifactId>jackson-module-kotlin</artifactId>
      <version>${jackson3.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.module</groupId>
      <artifactId>jackson-module-kotlin</artifactId>
      <version>${jackson2.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-api</artifactId>
      <version>${opentelemetry.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <version>${junit.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>io.opentelemetry</groupId>
      <artifactId>opentelemetry-sdk-testing</artifactId>
      <version>${opentelemetry.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- Relocates before the compiler runs, and without our own classes: the package json imports the
           copy, and the codecs keep their references to the application's Jackson. -->
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions>
          <execution>
            <phase>generate-sources</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <outputFile>${project.build.directory}/shaded/libraries.jar</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>tools.jackson.core:jackson-core</include>
                </includes>
                <excludes>
                  <exclude>io.github.firndb:firn-client</exclude>
                </excludes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/**</exclude>
                    <exclude>module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>tools.jackson.core</pattern>
                  <shadedPattern>io.github.firndb.internal.shaded.jackson</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>generate-jackson2</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <ant antfile="src/main/ant/jackson2.xml"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>unpack-libraries</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <unzip src="${project.build.directory}/shaded/libraries.jar" dest="${project.build.outputDirectory}"/>
                <unzip src="${tools.jackson.core:jackson-core:jar}"
                    dest="${project.build.outputDirectory}/META-INF/licenses/jackson-core">
                  <patternset includes="META-INF/*LICENSE*,META-INF/*NOTICE*"/>
                  <flattenmapper/>
                </unzip>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>${jackson2.sources}</sources>
            </configuration>
          </execution>
        </executions>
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
        <httpcore.required>5.5.1</httpcore.required>
      </properties>
    </profile>
  </profiles>
</project>
