#!/bin/sh
# runtime.sh JAVA_HOME OUTPUT: makes the Java runtime that the JVM packages bring. Debian 12 has no Java 21.
set -eu
java_home=$1 output=$2

# jlink finds no module that is loaded by name: other character sets, elliptic curves (a part of java.base from JDK 22
# on), zip file systems, name servers.
modules=java.se
for module in jdk.charsets jdk.crypto.ec jdk.jfr jdk.management jdk.naming.dns jdk.net jdk.unsupported jdk.zipfs; do
  if "$java_home/bin/java" --list-modules | grep -q "^$module@"; then modules=$modules,$module; fi
done
"$java_home/bin/jlink" --add-modules "$modules" --strip-java-debug-attributes --no-header-files --no-man-pages \
  --compress "$("$java_home/bin/jlink" --help | grep -q 'zip-\[0-9\]' && echo zip-6 || echo 2)" \
  --generate-cds-archive --output "$output" >/dev/null
