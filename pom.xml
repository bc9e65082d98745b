<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.gramme</groupId>
  <artifactId>gramme</artifactId>
  <version>1.0.0-SNAPSHOT</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>

    <!-- The value for -Dquick. Otherwise the profile "start-cache" overrides it. -->
    <start-cache.skip>true</start-cache.skip>
    <!-- Warnings don't fail the build, and take most of Error Prone's time. Clear this property to see them. -->
    <error-prone.warnings>-XepDisableAllWarnings</error-prone.warnings>

    <!-- Quarkus adds its own JVM flags for the tests to this property. -->
    <argLine></argLine>
    <!-- Extra JVM flags for the tests that -Dtest selects. -->
    <selected.jvm></selected.jvm>
    <!-- H2's assertions are off, as in production, because they fail on damaged pages and in stores that are closing.
         The serial collector and reduced inlining save CPU time. -->
    <test.jvm>-da:org.h2... -XX:+UseSerialGC -Xms1g -XX:MetaspaceSize=256m -XX:FreqInlineSize=50</test.jvm>
    <!-- Huge pages save CPU time on Linux. The other two flags silence systems without them. .mvn/jvm.config has the
         same flags for Maven itself. -->
    <huge-pages>-XX:+UseTransparentHugePages -XX:+IgnoreUnrecognizedVMOptions -Xlog:pagesize=off</huge-pages>
    <!-- In short tests, the optimising compiler takes more CPU time than it saves. Real nodes verify the bytecode. -->
    <short.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote ${huge-pages}</short.jvm>
    <!-- The short suite skips tests tagged "slow", uses fewer seeds, and starts only one real cluster. -->
    <simulator.jvm>${short.jvm}</simulator.jvm>
    <test.excluded-tags>slow</test.excluded-tags>
    <test.seeds>-Dsimulation.seeds=4 -Dsimulation.loss.seeds=2 -Ddocument.seeds=10 -Dlate.seeds=10 -Dmodel.seeds=50 -Dregister.seeds=500 -Dparser.seeds=400 -Dring.seeds=10 -Dupdate.seeds=30 -Dsimulation.keys.seeds=3 -Dstorage.crashes=3 -Dstorage.powerFailures=4</test.seeds>
    <it.test>SmokeIT</it.test>
    <simulator.skip>${skipTests}</simulator.skip>
    <skipTests>false</skipTests>
    <it.jvm></it.jvm>
    <it.forks>1</it.forks>
    <it.order>alphabetical</it.order>

    <quarkus.platform.group-id>io.quarkus.platform</quarkus.platform.group-id>
    <quarkus.platform.artifact-id>quarkus-bom</quarkus.platform.artifact-id>
    <quarkus.platform.version>3.33.2</quarkus.platform.version>
    <!-- Newer than the platform's, for their security fixes. Quarkus patches Netty and Vert.x for native images, so only
         a native build shows that an update works. -->
    <netty.version>4.1.142.Final</netty.version>
    <vertx.version>4.5.38</vertx.version>
    <jackson.version>2.23.1</jackson.version>
    <micrometer.version>1.16.9</micrometer.version>
    <bouncy-castle.version>1.87</bouncy-castle.version>
    <parsson.version>1.1.9</parsson.version>
    <jose4j.version>0.9.7</jose4j.version>
    <compiler-plugin.version>3.16.0</compiler-plugin.version>
    <surefire-plugin.version>3.7.0</surefire-plugin.version>
    <enforcer-plugin.version>3.8.0</enforcer-plugin.version>
    <exec-plugin.version>3.8.1</exec-plugin.version>
    <build-helper-plugin.version>3.9.1</build-helper-plugin.version>
    <resources-plugin.version>3.5.0</resources-plugin.version>
    <cyclonedx-plugin.version>2.9.3</cyclonedx-plugin.version>
    <aws-sdk.version>2.61.10</aws-sdk.version>
    <spotless-plugin.version>3.12.0</spotless-plugin.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <forbiddenapis.version>3.11</forbiddenapis.version>

    <!-- The native executable needs this for HTTPS, as a client and as a server. -->
    <quarkus.ssl.native>true</quarkus.ssl.native>
    <!-- Lets the native executable import files in Windows code pages. -->
    <quarkus.native.add-all-charsets>true</quarkus.native.add-all-charsets>
    <!-- The source maps of Swagger UI and lit-html would take 4 MB. -->
    <quarkus.native.resources.excludes>**/*.map</quarkus.native.resources.excludes>
    <!-- Extra arguments for native-image. Quarkus splits them at the commas, and trims the whitespace. -->
    <native.build-args>
      <!-- H2 allocates off-heap memory in a static initialiser, and that can't be stored in the image heap. -->
      --initialize-at-run-time=org.h2.store.fs.niomem.FileNioMemData,
      <!-- Vert.x refers to the bindings for OpenSSL, whose initialisers need a library that Gramme never loads. -->
      --initialize-at-run-time=io.netty.internal.tcnative,
      <!-- AWS's SDK reads the environment in static initialisers, and a node has no use for its objects. -->
      --initialize-at-run-time=software.amazon.awssdk,
      <!-- The server command sets these on the JVM. Static initialisers read them, which here run at build time. -->
      -J-Dvertx.disableURIValidation=true,
      -J-Djdk.tls.rejectClientInitiatedRenegotiation=true,
      -J-Dsun.net.inetaddr.ttl=2,
      -J-Djdk.http.auth.tunneling.disabledSchemes=none,
      <!-- The builder's locale fixes the encoding of file names, and the builder does not inherit the environment. -->
      -ELC_ALL=C.UTF-8,
      <!-- As on the JVM, the heap gets 25% of the memory (the default is 80%), and a node exits when it runs out. -->
      -R:MaximumHeapSizePercent=25,
      -H:+UnlockExperimentalVMOptions,
      -R:+ExitOnOutOfMemoryError,
      <!-- The XML parser needs its messages to refuse an answer that is not S3's, such as a proxy's error page. -->
      -H:IncludeResourceBundles=com.sun.org.apache.xerces.internal.impl.msg.XMLMessages,
      <!-- Without a JIT compiler, Netty's object pools cost more than allocation. -->
      -J-Dio.netty.recycler.maxCapacityPerThread=0,
      <!-- Puts the code that requests run on adjacent pages. -->
      --features=dev.gramme.runtime.graal.NativeCodeLayout,
      -J--add-opens=org.graalvm.nativeimage.builder/com.oracle.svm.hosted=ALL-UNNAMED,
      -J--add-exports=org.graalvm.nativeimage.builder/com.oracle.svm.hosted.code=ALL-UNNAMED,
      -J--add-exports=org.graalvm.nativeimage.builder/com.oracle.svm.hosted.meta=ALL-UNNAMED,
      ${native.cpu},
      ${native.gc},
      ${native.optimisation},
      -H:-UnlockExperimentalVMOptions
    </native.build-args>
    <!-- The profile native-aes overrides this on x86-64. -->
    <native.cpu>-J-Dnative.aes=false</native.cpu>
    <!-- Enables runtime.graal.NativeGcPolicy. An object is promoted when it survives its second collection. -->
    <native.gc>
      -J-Dnative.short-pauses=true,
      -H:InitialCollectionPolicy=Proportionate,
      -H:MaxSurvivorSpaces=1,
      -R:MaximumYoungGenerationSizePercent=10
    </native.gc>
    <!-- -Dnative.optimisation=-Ob builds a slower executable in half the time. -->
    <native.optimisation>
      -O3,
      <!-- GraalVM Community and Mandrel inline only trivial methods, which by default excludes even String.charAt.
           Higher limits add 40 MB, and save only about 3% of the CPU time. -->
      -H:MaxNodesInTrivialMethod=60, -H:MaxInvokesInTrivialMethod=2, -H:MaxNodesInTrivialLeafMethod=150,
      <!-- By default they don't prefetch the memory for new objects. -->
      -H:AllocatePrefetchStyle=1, -H:AllocatePrefetchInstr=1, -H:AllocatePrefetchDistance=512, -H:AllocatePrefetchLines=1,
      <!-- Avoid padding and duplicated loops, because the request path barely fits into the CPU's caches. -->
      -H:-UseBranchesWithin32ByteBoundary, -H:-LoopPeeling, -H:-LoopUnswitch, -H:-FullUnroll, -H:-PartialUnroll,
      -H:LoopHeaderAlignment=0, -H:IsolatedLoopHeaderAlignment=0, -H:CodeAlignment=4,
      <!-- Most long methods run once, at the start. -->
      -H:MaxNodesAfterTrivialInlining=2000,
      <!-- The savings of -Os, without its allocation by calls, which costs a quarter of the throughput. The stack trace
           of an exception that the JVM itself would throw, such as a NullPointerException, is less exact then. -->
      -H:+ReduceImplicitExceptionStackTraceInformation, -H:+OptimizeLongJumps, -H:+OutlineWriteBarriers
    </native.optimisation>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The first BOM that names a library decides its version. -->
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.fasterxml.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-bom</artifactId><version>${micrometer.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bc-jdk18on-bom</artifactId><version>${bouncy-castle.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>bom</artifactId><version>${aws-sdk.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.eclipse.parsson</groupId><artifactId>parsson</artifactId><version>${parsson.version}</version></dependency>
      <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId><version>${jose4j.version}</version></dependency>
      <!-- Vert.x's BOM would downgrade other libraries. -->
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-core</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-web-common</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-auth-common</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-bridge-common</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-tcp-eventbus-bridge</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-uri-template</artifactId><version>${vertx.version}</version></dependency>
      <dependency><groupId>io.vertx</groupId><artifactId>vertx-codegen</artifactId><version>${vertx.version}</version></dependency>
      <dependency>
        <groupId>${quarkus.platform.group-id}</groupId>
        <artifactId>${quarkus.platform.artifact-id}</artifactId>
        <version>${quarkus.platform.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-arc</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-rest</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-rest-jackson</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-vertx</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-smallrye-health</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-smallrye-openapi</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-picocli</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-tls-registry</artifactId></dependency>
    <!-- Excludes gRPC, which would add all of protobuf to the native image. See http.tracing.OtlpExport. -->
    <dependency>
      <groupId>io.quarkus</groupId><artifactId>quarkus-opentelemetry</artifactId>
      <exclusions>
        <exclusion><groupId>io.quarkus</groupId><artifactId>quarkus-grpc-common</artifactId></exclusion>
        <exclusion><groupId>io.quarkus</groupId><artifactId>quarkus-grpc-common-deployment</artifactId></exclusion>
        <exclusion><groupId>io.vertx</groupId><artifactId>vertx-grpc-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-logging-json</artifactId></dependency>
    <dependency><groupId>io.vertx</groupId><artifactId>vertx-tcp-eventbus-bridge</artifactId></dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.dataformat</groupId>
      <artifactId>jackson-dataformat-csv</artifactId>
    </dependency>
    <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
    <!-- Pinned: StoreFile overrides MVStore's internals. 2.5 loses a commit whose changes cancel out (StateFileTest).
         2.6 lists its last chunk at block 0, so that Gramme 0.9 would lose such a commit after a rollback. -->
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.4.240</version></dependency>
    <!-- For the console. Its lib.js names these versions. -->
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId><version>3.3.3</version></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <!-- AWS's SDK, for the commands. tools.location.AwsTransport replaces its large HTTP clients. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- Only for the hosts of DynamoDB. Its client stays out of the native image. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>dynamodb</artifactId>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
    <!-- Encrypts backups. Only Tink's key sets, which are not used, need its dependencies. -->
    <dependency>
      <groupId>com.google.crypto.tink</groupId>
      <artifactId>tink</artifactId>
      <version>1.24.0</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>2.2.2</version></dependency>
    <dependency><groupId>org.graalvm.sdk</groupId><artifactId>nativeimage</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <!-- For the Java client's cache, which is compiled here and which the server does not use. -->
    <dependency><groupId>org.objenesis</groupId><artifactId>objenesis</artifactId><version>3.7</version><scope>provided</scope></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.rest-assured</groupId><artifactId>rest-assured</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>1.5.1</version><scope>test</scope></dependency>
    <!-- For measuring which branches the seeds take. -->
    <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.jacoco</groupId><artifactId>org.jacoco.agent</artifactId><classifier>runtime</classifier><scope>test</scope></dependency>
    <!-- For the tests of DynamoDB's API. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>dynamodb-enhanced</artifactId><version>2.59.7</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <!-- For the test of the events that gramme watch posts. -->
    <dependency><groupId>com.amazonaws</groupId><artifactId>aws-lambda-java-events</artifactId><version>3.17.0</version><scope>test</scope></dependency>
    <dependency><groupId>com.amazonaws</groupId><artifactId>aws-lambda-java-serialization</artifactId><version>1.4.1</version><scope>test</scope></dependency>
    <!-- For the tests of the console in Chromium. -->
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>4.55.0</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>gramme</finalName>
    <plugins>
      <plugin>
        <groupId>${quarkus.platform.group-id}</groupId>
        <artifactId>quarkus-maven-plugin</artifactId>
        <version>${quarkus.platform.version}</version>
        <extensions>true</extensions>
        <!-- For quarkus:dev, which bypasses the server command that normally sets this. -->
        <configuration><jvmArgs>-Dvertx.disableURIValidation=true</jvmArgs></configuration>
        <executions>
          <execution><goals><goal>build</goal><goal>generate-code-tests</goal></goals></execution>
        </executions>
      </plugin>
      <!-- The command line uses the Java client. Compiling its sources here avoids having to install it first. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <version>${build-helper-plugin.version}</version>
        <executions>
          <execution>
            <id>client</id>
            <phase>generate-sources</phase>
            <goals><goal>add-source</goal></goals>
            <configuration><sources><source>clients/java/src/main/java</source></sources></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>${compiler-plugin.version}</version>
        <configuration>
          <parameters>true</parameters>
          <!-- In the native executable, each concatenation by invokedynamic becomes a kilobyte of code. -->
          <compilerArgs><arg>-XDstringConcat=inline</arg></compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>jdk</id>
            <goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Gramme is built with JDK 25 or later, and Maven runs on ${java.version} (${java.home}). Set JAVA_HOME to a newer JDK, or use ./mvnw, which looks for one.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Gramme is built with Maven 3.10 or later, and this is ${maven.version}. Use ./mvnw, which fetches it.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${selected.jvm} ${test.jvm}</argLine>
          <!-- No test, and no process that it starts, may ask the machine for its AWS credentials. -->
          <environmentVariables><AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED></environmentVariables>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <!-- In production, the server command sets these. -->
            <vertx.disableURIValidation>true</vertx.disableURIValidation>
            <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
            <!-- Matches the native build. Process tests on the JVM run without it. -->
            <native.aes>true</native.aes>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
        <configuration>
          <!-- One class at a time by default: on two cores, two busy clusters cause false failure detections. -->
          <forkCount>${it.forks}</forkCount>
          <runOrder>${it.order}</runOrder>
          <!-- H2's assertions are off, as in production, because some tests read damaged files. -->
          <argLine>@{argLine} -da:org.h2... ${it.jvm}</argLine>
          <!-- No test, and no process that it starts, may ask the machine for its AWS credentials. -->
          <environmentVariables><AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED></environmentVariables>
          <systemPropertyVariables>
            <native.image.path>${project.build.directory}/${project.build.finalName}-runner</native.image.path>
            <start-cache.skip>${start-cache.skip}</start-cache.skip>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>${resources-plugin.version}</version></plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-plugin.version}</version>
          <configuration>
            <java>
              <includes><include>src/*/java/**/*.java</include><include>src/test/applications/*/java/**/*.java</include><include>clients/**/src/*/java/**/*.java</include></includes>
              <palantirJavaFormat><version>${palantir-java-format.version}</version></palantirJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
        <!-- For releases: cyclonedx:makeBom lists the shipped libraries and their licences in target/bom.json. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>${cyclonedx-plugin.version}</version>
          <configuration>
            <projectType>application</projectType>
            <outputFormat>json</outputFormat>
            <includeProvidedScope>false</includeProvidedScope>
            <includeLicenseText>true</includeLicenseText>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <!-- The format check and the linters, for ./gramme lint. -->
    <profile>
      <id>checks</id>
      <build>
        <!-- Maven would consider the classes of other builds up to date, and not lint them. -->
        <directory>${project.basedir}/target/lint</directory>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <!-- Runs after compilation, so that compiler errors come first. -->
              <execution><id>format</id><phase>process-test-classes</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <!-- The module exports that Error Prone needs are in .mvn/jvm.config. -->
                <id>default-compile</id>
                <configuration>
                  <compilerArgs combine.children="append">
                    <!-- Rejects broken references in Javadoc. -->
                    <arg>-Xdoclint:reference/private</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne ${error-prone.warnings} -Xep:MissingSummary:OFF -Xep:DoNotCallSuggester:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.gramme -XepOpt:NullAway:JSpecifyMode=true</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                    <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne ${error-prone.warnings}</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>de.thetaphi</groupId>
            <artifactId>forbiddenapis</artifactId>
            <version>${forbiddenapis.version}</version>
            <executions>
              <execution>
                <id>everywhere</id>
                <phase>process-test-classes</phase>
                <goals><goal>check</goal></goals>
                <configuration>
                  <bundledSignatures>
                    <bundledSignature>jdk-unsafe</bundledSignature>
                    <bundledSignature>jdk-deprecated</bundledSignature>
                    <bundledSignature>jdk-internal</bundledSignature>
                    <bundledSignature>jdk-reflection</bundledSignature>
                  </bundledSignatures>
                  <excludes>
                    <!-- The client compares and caches the private fields of an application's objects. -->
                    <exclude>dev/gramme/client/values/Fields.class</exclude>
                    <!-- Runs only in GraalVM's builder, which has no public way to order the code. -->
                    <exclude>dev/gramme/runtime/graal/NativeCodeLayout.class</exclude>
                  </excludes>
                </configuration>
              </execution>
              <execution>
                <id>pure-packages</id>
                <phase>process-test-classes</phase>
                <goals><goal>check</goal></goals>
                <configuration>
                  <signaturesFiles><signaturesFile>${project.basedir}/.config/forbidden-in-pure-packages.txt</signaturesFile></signaturesFiles>
                  <includes>
                    <include>dev/gramme/model/**</include>
                    <include>dev/gramme/protocol/**</include>
                  </includes>
                  <!-- Wraps an IdentityHashMap so that nobody can iterate over it. -->
                  <excludes><exclude>dev/gramme/model/table/SeenValues.class</exclude></excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Makes the start cache in target/quarkus-app. -->
    <profile>
      <id>start-cache</id>
      <activation><property><name>!quick</name></property></activation>
      <properties><start-cache.skip>${quarkus.native.enabled}</start-cache.skip></properties>
      <build>
        <plugins>
          <!-- Runs after quarkus:build, because plugins of the same phase run in the order of their declaration. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <version>${exec-plugin.version}</version>
            <executions>
              <execution>
                <id>start-cache</id>
                <phase>package</phase>
                <goals><goal>exec</goal></goals>
                <configuration>
                  <skip>${start-cache.skip}</skip>
                  <executable>${project.basedir}/src/main/packages/start-cache.sh</executable>
                  <arguments><argument>${java.home}</argument><argument>${project.build.directory}/quarkus-app</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Splits the tests into three groups. With -Dtest, the selected tests instead run once, with all their seeds,
         even if they are tagged "slow". -->
    <profile>
      <id>test-groups</id>
      <activation><property><name>!test</name></property></activation>
      <properties>
        <rest.tests>dev/gramme/http/*Test.java, dev/gramme/http/access/*Test.java, dev/gramme/http/connection/*Test.java, dev/gramme/http/problem/*Test.java, dev/gramme/http/rest/**/*Test.java, **/LogSetupTest.java, **/UnusedInstrumentationTest.java</rest.tests>
        <!-- This loads every test class twice, to see whether it needs Quarkus. -->
        <rest.libraries>io.quarkus:quarkus-junit</rest.libraries>
        <simulator.tests>dev/gramme/model/**/*Test.java, dev/gramme/protocol/**/*Test.java, dev/gramme/sim/**/*Test.java, **/*ModelTest.java</simulator.tests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><excludedGroups>${test.excluded-tags}</excludedGroups></configuration>
            <executions>
              <!-- Unit tests of the outer packages. -->
              <execution>
                <id>default-test</id>
                <configuration>
                  <argLine>@{argLine} ${test.jvm} ${short.jvm} ${test.seeds}</argLine>
                  <classpathDependencyExcludes>${rest.libraries}</classpathDependencyExcludes>
                  <runOrder>alphabetical</runOrder>
                  <excludes>
                    <exclude>**/*$*</exclude>
                    <exclude>${rest.tests}</exclude>
                    <exclude>${simulator.tests}</exclude>
                  </excludes>
                </configuration>
              </execution>
              <!-- REST tests share one process, so that the application starts only once. -->
              <execution>
                <id>rest-test</id>
                <phase>test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <argLine>@{argLine} ${test.jvm} ${short.jvm} ${test.seeds}</argLine>
                  <includes><include>${rest.tests}</include></includes>
                </configuration>
              </execution>
              <!-- The pure packages and the simulator run the same code, so they share one JVM, which warms up once. -->
              <execution>
                <id>simulator-test</id>
                <phase>test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <skipTests>${simulator.skip}</skipTests>
                  <argLine>@{argLine} ${test.jvm} ${simulator.jvm} ${test.seeds}</argLine>
                  <includes><include>${simulator.tests}</include></includes>
                  <runOrder>alphabetical</runOrder>
                  <classpathDependencyExcludes>${rest.libraries}</classpathDependencyExcludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Limits the test JVM's JIT compiler and collector, to leave the CPU to the nodes. Measurements need the full
         compiler, so this does not apply to classes selected with -Dit.test. -->
    <profile>
      <id>process-tests</id>
      <activation><property><name>!it.test</name></property></activation>
      <properties><it.jvm>${short.jvm} -XX:+UseSerialGC</it.jvm></properties>
    </profile>

    <!-- Runs every test with all its seeds, instead of the short suite. -->
    <profile>
      <id>all</id>
      <properties>
        <simulator.jvm>${huge-pages}</simulator.jvm>
        <test.excluded-tags></test.excluded-tags>
        <test.seeds></test.seeds>
        <it.test>*IT</it.test>
      </properties>
    </profile>

    <!-- Builds the native executable with GraalVM or Mandrel. With -Dquarkus.native.sources-only=true, it only prepares
         the input for native-image. -->
    <profile>
      <id>native</id>
      <properties>
        <quarkus.native.enabled>true</quarkus.native.enabled>
        <quarkus.package.jar.enabled>false</quarkus.package.jar.enabled>
        <quarkus.native.additional-build-args>${native.build-args}</quarkus.native.additional-build-args>
      </properties>
    </profile>

    <!-- GraalVM's default target, x86-64-v3, lacks the instructions for AES-GCM, which TLS and MessageSeal
         use. Without them, AES-GCM is about 60 times slower. -->
    <profile>
      <id>native-aes</id>
      <activation>
        <os><arch>amd64</arch></os>
        <property><name>!quarkus.native.march</name></property>
      </activation>
      <properties>
        <native.cpu>-J-Dnative.aes=true,-H:CPUFeatures=AES,-H:CPUFeatures=CLMUL</native.cpu>
      </properties>
    </profile>
  </profiles>
</project>
