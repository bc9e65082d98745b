<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.gramme</groupId>
    <artifactId>quarkus-gramme-parent</artifactId>
    <version>1.0.0-SNAPSHOT</version>
  </parent>
  <artifactId>quarkus-gramme</artifactId>
  <name>Gramme for Quarkus</name>
  <description>Connect to Gramme, a replicated key-value store, with blocking or reactive calls</description>

  <dependencies>
    <dependency><groupId>dev.gramme</groupId><artifactId>gramme-client</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>org.objenesis</groupId><artifactId>objenesis</artifactId><version>${objenesis.version}</version></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-arc</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-cache</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-devservices</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-jackson</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-tls-registry</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-vertx</artifactId></dependency>
    <dependency><groupId>io.smallrye</groupId><artifactId>smallrye-health-api</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.eclipse.microprofile.health</groupId><artifactId>microprofile-health-api</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>io.quarkus</groupId>
        <artifactId>quarkus-extension-maven-plugin</artifactId>
        <version>${quarkus.version}</version>
        <executions><execution><phase>compile</phase><goals><goal>extension-descriptor</goal></goals></execution></executions>
      </plugin>
    </plugins>
  </build>
</project>
