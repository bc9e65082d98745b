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
  <artifactId>quarkus-gramme-deployment</artifactId>
  <name>Gramme for Quarkus: deployment</name>
  <description>The build steps of the Quarkus extension for Gramme.</description>

  <dependencies>
    <dependency><groupId>dev.gramme</groupId><artifactId>quarkus-gramme</artifactId><version>${project.version}</version></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-arc-deployment</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-cache-deployment</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-devservices-deployment</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-jackson-deployment</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-tls-registry-deployment</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-vertx-deployment</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-smallrye-health-spi</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-junit-internal</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC --add-opens java.base/java.lang=ALL-UNNAMED --add-opens java.base/java.lang.invoke=ALL-UNNAMED</argLine>
          <!-- Dev Services start the server of this checkout. -->
          <environmentVariables><PATH>${checkout}${path.separator}${env.PATH}</PATH></environmentVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
