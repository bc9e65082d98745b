<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.gramme</groupId>
    <artifactId>gramme-clients</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>gramme-client</artifactId>
  <name>Gramme client</name>
  <description>The Java client of Gramme, a replicated key-value store.</description>

  <!-- The client's tests need a node in their JVM, so they are among the server's, in dev.gramme.http.client. -->
  <dependencies>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><version>${jackson.version}</version></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
    <!-- Used only if the application has it. The provided APIs stay at the versions of Quarkus 3.33. -->
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>1.57.0</version><scope>provided</scope></dependency>
    <!-- Only the cache needs it, so the Quarkus extension and the Spring Boot starter bring it. -->
    <dependency><groupId>org.objenesis</groupId><artifactId>objenesis</artifactId><version>${objenesis.version}</version><scope>provided</scope></dependency>
    <!-- Only a CDI container loads GrammeProducer, and it brings these APIs. -->
    <dependency><groupId>jakarta.enterprise</groupId><artifactId>jakarta.enterprise.cdi-api</artifactId><version>4.1.0</version><scope>provided</scope></dependency>
    <dependency><groupId>org.eclipse.microprofile.config</groupId><artifactId>microprofile-config-api</artifactId><version>3.1</version><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- module-info.java has its own folder, because the server's build compiles src/main/java too, and is no module. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>3.9.1</version>
        <executions>
          <execution>
            <goals><goal>add-source</goal></goals>
            <configuration><sources><source>src/module/java</source></sources></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-javadoc-plugin</artifactId>
        <configuration>
          <sourcepath>src/main/java</sourcepath>
          <excludePackageNames>*.json:*.routing:*.transport</excludePackageNames>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
