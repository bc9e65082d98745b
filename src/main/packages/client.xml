<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds gramme-client in target/client, for Java 17, with its sources, Javadoc and POM. Maven runs this with Ant. -->
<project default="client" basedir="../../..">
  <target name="client">
    <property name="out" value="${project.build.directory}/client"/>
    <delete dir="${out}"/>
    <mkdir dir="${out}/classes"/>
    <copy todir="${out}/sources"><fileset dir="${basedir}/clients/java/src/main/java" includes="dev/gramme/client/**"/></copy>
    <javac srcdir="${out}/sources" destdir="${out}/classes" release="17" encoding="UTF-8" debug="true"
           classpathref="maven.compile.classpath" includeantruntime="false">
      <compilerarg line="-parameters -proc:none"/>
    </javac>
    <javadoc sourcepath="${out}/sources" packagenames="dev.gramme.client" destdir="${out}/javadoc" encoding="UTF-8"
             classpathref="maven.compile.classpath" windowtitle="Gramme client" failonerror="true"
             additionalparam="-quiet -Xdoclint:all,-missing -J-XX:TieredStopAtLevel=1"/>
    <!-- This file makes CDI look for beans in the jar. -->
    <touch file="${out}/classes/META-INF/beans.xml" mkdirs="true"/>
    <jar destfile="${client.jar}.jar" basedir="${out}/classes">
      <metainf file="${basedir}/LICENSE"/>
      <manifest><attribute name="Automatic-Module-Name" value="dev.gramme.client"/></manifest>
    </jar>
    <jar destfile="${client.jar}-sources.jar" basedir="${out}/sources"/>
    <jar destfile="${client.jar}-javadoc.jar" basedir="${out}/javadoc"/>
    <copy file="${basedir}/src/main/packages/client.pom" tofile="${client.jar}.pom">
      <filterset><filter token="version" value="${client.version}"/></filterset>
    </copy>
  </target>
</project>
