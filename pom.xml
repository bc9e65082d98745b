<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.gramme</groupId>
  <artifactId>gramme</artifactId>
  <version>0.7.0-SNAPSHOT</version>

  <properties>
    <maven.compiler.release>21</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <argLine></argLine>
    <!-- Without H2's own assertions, as in a node: they fail on damaged pages, and in stores that are being closed.
         The serial collector takes the least CPU time, and so does a compiler that inlines less. -->
    <test.jvm>-da:org.h2... -XX:+UseSerialGC -Xms1g -XX:MetaspaceSize=256m -XX:FreqInlineSize=50</test.jvm>
    <!-- In short tests, the optimising compiler takes more CPU time than it saves. -->
    <short.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m</short.jvm>
    <!-- The short suite leaves out the tests that are tagged "slow", draws fewer seeds, and starts one real cluster. -->
    <simulator.jvm>${short.jvm}</simulator.jvm>
    <test.excluded-tags>slow</test.excluded-tags>
    <test.seeds>-Dsimulation.seeds=8 -Dsimulation.loss.seeds=2 -Ddocument.seeds=30 -Dmodel.seeds=50 -Dregister.seeds=500 -Dparser.seeds=400 -Dring.seeds=10 -Dupdate.seeds=30 -Dsimulation.keys.seeds=3 -Dstorage.crashes=3 -Dstorage.powerFailures=4</test.seeds>
    <it.test>SmokeIT</it.test>
    <simulator.skip>${skipTests}</simulator.skip>
    <skipTests>false</skipTests>
    <it.jvm></it.jvm>
    <it.forks>1</it.forks>
    <quarkus.platform.group-id>io.quarkus.platform</quarkus.platform.group-id>
    <quarkus.platform.artifact-id>quarkus-bom</quarkus.platform.artifact-id>
    <quarkus.platform.version>3.33.2</quarkus.platform.version>
    <compiler-plugin.version>3.14.1</compiler-plugin.version>
    <surefire-plugin.version>3.5.4</surefire-plugin.version>
    <enforcer-plugin.version>3.6.2</enforcer-plugin.version>
    <exec-plugin.version>3.6.2</exec-plugin.version>
    <build-helper-plugin.version>3.6.1</build-helper-plugin.version>
    <clean-plugin.version>3.5.0</clean-plugin.version>
    <cyclonedx-plugin.version>2.9.1</cyclonedx-plugin.version>
    <aws-sdk.version>2.59.7</aws-sdk.version>
    <spotless-plugin.version>3.11.0</spotless-plugin.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>
    <error-prone.version>2.50.0</error-prone.version>
    <!-- Warnings fail no build, and take most of the time of Error Prone. To see them, set this property to nothing. -->
    <error-prone.warnings>-XepDisableAllWarnings</error-prone.warnings>
    <nullaway.version>0.14.3</nullaway.version>
    <forbiddenapis.version>3.11</forbiddenapis.version>
    <jacoco.version>0.8.15</jacoco.version>
    <pitest.version>1.30.0</pitest.version>
    <pitest-junit5-plugin.version>1.2.3</pitest-junit5-plugin.version>
    <!-- Else a native executable can't ask https://, nor serve it. -->
    <quarkus.ssl.native>true</quarkus.ssl.native>
    <!-- Else it can't import files of Windows code pages. -->
    <quarkus.native.add-all-charsets>true</quarkus.native.add-all-charsets>
    <!-- What native-image is told beside what Quarkus tells it. In this order:
         H2 allocates off-heap memory in a static initialiser; native-image can't keep that in the image heap.
         Quarkus and the JDK read in static initialisers what the server command sets before Quarkus starts: in an
         image these run at build time.
         File names are written as the builder's locale says, whatever the locale at run time; the builder sees no
         other variables than those given here.
         The heap is a quarter of the machine, as the launcher has it on the JVM; native-image's own default is 80%.
         A node without memory ends, as on the JVM, and is started again.
         Without a JIT compiler, Netty's object pools cost more than new objects. -->
    <native.build-args>--initialize-at-run-time=org.h2.store.fs.niomem.FileNioMemData,-J-Dvertx.disableURIValidation=true,-J-Djdk.tls.rejectClientInitiatedRenegotiation=true,-J-Dsun.net.inetaddr.ttl=2,-J-Djdk.http.auth.tunneling.disabledSchemes=none,-ELC_ALL=C.UTF-8,-R:MaximumHeapSizePercent=25,-H:+UnlockExperimentalVMOptions,-R:+ExitOnOutOfMemoryError,-J-Dio.netty.recycler.maxCapacityPerThread=0,${native.cpu},${native.gc},${native.optimisation},-H:-UnlockExperimentalVMOptions</native.build-args>
    <!-- See the profile native-aes. -->
    <native.cpu>-J-Dnative.aes=false</native.cpu>
    <!-- Enables runtime.graal.NativeGcPolicy. An object is promoted when it survives its second collection. -->
    <native.gc>-J-Dnative.short-pauses=true,-H:InitialCollectionPolicy=Proportionate,-H:MaxSurvivorSpaces=1,-R:MaximumYoungGenerationSizePercent=10</native.gc>
    <!-- GraalVM Community and Mandrel inline only trivial methods, which by default leaves out even String.charAt.
         They also do not prefetch the memory for new objects by default. The last five options leave out padding and
         copies of loops, because the code of a request hardly fits into the CPU's caches.
         -Dnative.optimisation=-Ob builds a slower executable in half the time. -->
    <native.optimisation>-O3,-H:MaxNodesInTrivialMethod=70,-H:MaxInvokesInTrivialMethod=3,-H:MaxNodesInTrivialLeafMethod=150,-H:AllocatePrefetchStyle=1,-H:AllocatePrefetchInstr=1,-H:AllocatePrefetchDistance=512,-H:-UseBranchesWithin32ByteBoundary,-H:-LoopPeeling,-H:-LoopUnswitch,-H:LoopHeaderAlignment=0,-H:IsolatedLoopHeaderAlignment=0</native.optimisation>
  </properties>

  <dependencyManagement>
    <dependencies>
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
    <!-- Without gRPC, which would put all of protobuf into a native image: see http.tracing.OtlpExport. -->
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
    <!-- Pinned, because StoreFile overrides internals of MVStore. Review it before you change the version. -->
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.4.240</version></dependency>
    <!-- For the console. Its lib.js names these versions. -->
    <dependency><groupId>org.mvnpm</groupId><artifactId>lit-html</artifactId><version>3.3.3</version></dependency>
    <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
    <dependency><groupId>org.bitbucket.b_c</groupId><artifactId>jose4j</artifactId></dependency>
    <!-- For S3. AWS's own client would add a fifth to the native image, and much more to the time of its build. -->
    <dependency>
      <groupId>com.github.davidmoten</groupId>
      <artifactId>aws-lightweight-client-java</artifactId>
      <version>0.1.24</version>
    </dependency>
    <dependency>
      <groupId>software.amazon.awssdk</groupId>
      <artifactId>profiles</artifactId>
      <version>${aws-sdk.version}</version>
    </dependency>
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
    <!-- Only for an annotation that runtime.graal.NativeLargeArrays needs. -->
    <dependency>
      <groupId>org.graalvm.nativeimage</groupId><artifactId>svm</artifactId><version>25.0.2</version><scope>provided</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>io.quarkus</groupId><artifactId>quarkus-junit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.rest-assured</groupId><artifactId>rest-assured</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.6</version><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><version>1.4.1</version><scope>test</scope></dependency>
    <!-- For the tests of DynamoDB's API, with the JDK's own HTTP client. -->
    <dependency>
      <groupId>software.amazon.awssdk</groupId><artifactId>dynamodb-enhanced</artifactId><version>${aws-sdk.version}</version><scope>test</scope>
      <exclusions>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
        <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${aws-sdk.version}</version><scope>test</scope></dependency>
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
        <!-- For quarkus:dev, as the server command sets it. -->
        <configuration><jvmArgs>-Dvertx.disableURIValidation=true</jvmArgs></configuration>
        <executions>
          <execution><goals><goal>build</goal><goal>generate-code</goal><goal>generate-code-tests</goal></goals></execution>
        </executions>
      </plugin>
      <!-- The command line uses the Java client. Its sources are compiled here too, so nothing must be installed first. -->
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
        <configuration><parameters>true</parameters></configuration>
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
                  <version>[21,)</version>
                  <message>Gramme is built with JDK 21 or later, and Maven runs on ${java.version} (${java.home}). Set JAVA_HOME to a newer JDK, or use ./mvnw, which looks for one.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <configuration>
          <argLine>@{argLine} ${test.jvm}</argLine>
          <systemPropertyVariables>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
            <!-- As the server command sets it. -->
            <vertx.disableURIValidation>true</vertx.disableURIValidation>
            <!-- As a native build sets it. The process tests on the JVM run without it. -->
            <native.aes>true</native.aes>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <version>${surefire-plugin.version}</version>
        <executions><execution><goals><goal>integration-test</goal><goal>verify</goal></goals></execution></executions>
        <configuration>
          <!-- By default one class at a time: on two cores, the nodes of two busy clusters take each other for dead. -->
          <forkCount>${it.forks}</forkCount>
          <runOrder>alphabetical</runOrder>
          <!-- Tests read damaged files as a node does, which runs without H2's own assertions. -->
          <argLine>@{argLine} -da:org.h2... ${it.jvm}</argLine>
          <systemPropertyVariables>
            <native.image.path>${project.build.directory}/${project.build.finalName}-runner</native.image.path>
            <java.util.logging.manager>org.jboss.logmanager.LogManager</java.util.logging.manager>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Everything that judges the code rather than builds it. On by default; -Dquick leaves it out. -->
    <profile>
      <id>checks</id>
      <activation><property><name>!quick</name></property></activation>
      <build>
        <plugins>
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
            <executions>
              <!-- Before the tests, so that a wrong format is told in the first minute; after compiling, so that it is not in the way while writing. -->
              <execution><id>format</id><phase>process-test-classes</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <!-- Main code only. The exports that Error Prone needs are in .mvn/jvm.config. -->
                <id>default-compile</id>
                <configuration>
                  <compilerArgs>
                    <!-- Comments may name only what is there. -->
                    <arg>-Xdoclint:reference/private</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <!-- JDK 21's javac reads type-use annotations from class files only when told so. -->
                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                    <arg>-Xplugin:ErrorProne ${error-prone.warnings} -Xep:MissingSummary:OFF -Xep:DoNotCallSuggester:OFF -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.gramme -XepOpt:NullAway:JSpecifyMode=true</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                    <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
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
                  <!-- The client compares and caches the private fields of an application's objects. -->
                  <excludes><exclude>dev/gramme/client/values/Fields.class</exclude></excludes>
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

    <!-- Without -Dtest, the tests run in three groups. A test that -Dtest names runs with all its seeds, even if it is slow. -->
    <profile>
      <id>test-groups</id>
      <activation><property><name>!test</name></property></activation>
      <properties>
        <rest.tests>dev/gramme/http/*Test.java, dev/gramme/http/access/*Test.java, dev/gramme/http/rest/**/*Test.java, **/LogSetupTest.java, **/UnusedInstrumentationTest.java</rest.tests>
        <simulator.tests>dev/gramme/sim/**/*Test.java, **/*ModelTest.java, **/RingAgreementTest.java, **/RingMutantsTest.java</simulator.tests>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration><excludedGroups>${test.excluded-tags}</excludedGroups></configuration>
            <executions>
              <!-- Unit tests, in two processes. -->
              <execution>
                <id>default-test</id>
                <configuration>
                  <argLine>@{argLine} ${test.jvm} ${short.jvm} ${test.seeds}</argLine>
                  <forkCount>2</forkCount>
                  <runOrder>alphabetical</runOrder>
                  <excludes>
                    <exclude>**/*$*</exclude>
                    <exclude>${rest.tests}</exclude>
                    <exclude>${simulator.tests}</exclude>
                  </excludes>
                </configuration>
              </execution>
              <!-- These share one process and one application, which would otherwise start anew for each class. -->
              <execution>
                <id>rest-test</id>
                <phase>test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <argLine>@{argLine} ${test.jvm} ${short.jvm} ${test.seeds}</argLine>
                  <includes><include>${rest.tests}</include></includes>
                </configuration>
              </execution>
              <!-- These share no state and read no clock. They run on all cores in one process, which compiles their code once. -->
              <execution>
                <id>simulator-test</id>
                <phase>test</phase>
                <goals><goal>test</goal></goals>
                <configuration>
                  <skipTests>${simulator.skip}</skipTests>
                  <argLine>@{argLine} ${test.jvm} ${simulator.jvm} ${test.seeds}</argLine>
                  <includes><include>${simulator.tests}</include></includes>
                  <systemPropertyVariables>
                    <junit.jupiter.execution.parallel.enabled>true</junit.jupiter.execution.parallel.enabled>
                    <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
                  </systemPropertyVariables>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The process tests leave the cores to the nodes. Measurements are chosen by -Dit.test, and keep both compilers. -->
    <profile>
      <id>process-tests</id>
      <activation><property><name>!it.test</name></property></activation>
      <properties><it.jvm>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</it.jvm></properties>
    </profile>

    <!-- Runs the tests that -Dtest names as the short suite does, but with only four simulations. -->
    <profile>
      <id>core</id>
      <properties>
        <argLine>${short.jvm} ${test.seeds} -Dsimulation.seeds=4</argLine>
        <excludedGroups>slow</excludedGroups>
        <forkCount>2</forkCount>
      </properties>
    </profile>

    <!-- Every test with all its seeds, instead of the short suite. -->
    <profile>
      <id>all</id>
      <properties>
        <simulator.jvm></simulator.jvm>
        <test.excluded-tags></test.excluded-tags>
        <test.seeds></test.seeds>
        <it.test>*IT</it.test>
      </properties>
    </profile>

    <!-- Error Prone for the tests too. The launcher adds it to the full suite; the short one saves the half minute. -->
    <profile>
      <id>lint-tests</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                    <arg>-Xplugin:ErrorProne ${error-prone.warnings}</arg>
                  </compilerArgs>
                  <annotationProcessorPaths>
                    <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${error-prone.version}</version></path>
                  </annotationProcessorPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Which lines the tests reach, in target/site/jacoco: ./mvnw -Pall -Dcoverage verify. The simulator takes longer with it. -->
    <profile>
      <id>coverage</id>
      <activation><property><name>coverage</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>${jacoco.version}</version>
            <configuration>
              <!-- Quarkus loads its own transformed copies of the classes; their probes would not match the class files. -->
              <exclClassLoaders>*QuarkusClassLoader</exclClassLoaders>
              <includes><include>dev/gramme/**</include></includes>
            </configuration>
            <executions>
              <execution><id>agent</id><goals><goal>prepare-agent</goal></goals><configuration><includes><include>dev.gramme.*</include></includes></configuration></execution>
              <execution><id>report</id><phase>verify</phase><goals><goal>report</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Classes compiled without the checks would be taken by a later build with them as up to date, and never be checked: they are marked ... -->
    <profile>
      <id>quick</id>
      <activation><property><name>quick</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>mark-unchecked</id>
                <phase>generate-sources</phase>
                <goals><goal>copy-resources</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}</outputDirectory>
                  <resources>
                    <resource><directory>.config</directory><includes><include>compiled-without-checks</include></includes></resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- ... and a marked build is compiled anew. -->
    <profile>
      <id>checks-after-quick</id>
      <activation>
        <property><name>!quick</name></property>
        <file><exists>${basedir}/target/compiled-without-checks</exists></file>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <version>${clean-plugin.version}</version>
            <executions>
              <execution>
                <id>drop-unchecked</id>
                <phase>generate-sources</phase>
                <goals><goal>clean</goal></goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset><directory>${project.build.outputDirectory}</directory></fileset>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes><include>compiled-without-checks</include></includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The start caches in target/quarkus-app. With -Dquick they are left out. -->
    <profile>
      <id>start-cache</id>
      <activation><property><name>!quick</name></property></activation>
      <build>
        <plugins>
          <!-- First, because plugins of one phase run in this order, and the caches need the program. -->
          <plugin>
            <groupId>${quarkus.platform.group-id}</groupId>
            <artifactId>quarkus-maven-plugin</artifactId>
          </plugin>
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
                  <skip>${quarkus.native.enabled}</skip>
                  <executable>${project.basedir}/src/main/packages/start-cache.sh</executable>
                  <arguments><argument>${java.home}</argument><argument>${project.build.directory}/quarkus-app</argument></arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables><build.start-cache>true</build.start-cache></systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The libraries that a release ships, with their licences, in target/bom.json. -->
    <profile>
      <id>sbom</id>
      <build>
        <plugins>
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
            <executions><execution><phase>package</phase><goals><goal>makeBom</goal></goals></execution></executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- A native executable: ./mvnw package -Pnative (GraalVM or Mandrel), or with -Dquarkus.native.sources-only=true only what is given to native-image. -->
    <profile>
      <id>native</id>
      <properties>
        <quarkus.native.enabled>true</quarkus.native.enabled>
        <quarkus.package.jar.enabled>false</quarkus.package.jar.enabled>
        <quarkus.native.additional-build-args>${native.build-args}</quarkus.native.additional-build-args>
      </properties>
    </profile>

    <!-- GraalVM's default target, x86-64-v3, leaves out the instructions for AES-GCM, which TLS and transport.MessageSeal use.
         Without them it is about 60 times slower. -->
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

    <!-- Mutation testing of the packages that decide: ./mvnw -Pmutation test-compile org.pitest:pitest-maven:mutationCoverage -->
    <profile>
      <id>mutation</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>${pitest.version}</version>
            <dependencies>
              <dependency><groupId>org.pitest</groupId><artifactId>pitest-junit5-plugin</artifactId><version>${pitest-junit5-plugin.version}</version></dependency>
            </dependencies>
            <configuration>
              <targetClasses>
                <param>dev.gramme.model.*</param>
                <param>dev.gramme.protocol.*</param>
              </targetClasses>
              <targetTests>
                <param>dev.gramme.model.*</param>
                <param>dev.gramme.protocol.*</param>
              </targetTests>
              <threads>2</threads>
              <timestampedReports>false</timestampedReports>
              <failWhenNoMutations>false</failWhenNoMutations>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
