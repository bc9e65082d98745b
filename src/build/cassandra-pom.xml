<?xml version="1.0" encoding="UTF-8"?>
<!-- The Cassandra that ./gramme compare measures. It has a project of its own, so that no build downloads it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.gramme</groupId>
  <artifactId>compared-cassandra</artifactId>
  <version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.cassandra</groupId><artifactId>cassandra-all</artifactId><version>5.0.9</version></dependency>
  </dependencies>
</project>
