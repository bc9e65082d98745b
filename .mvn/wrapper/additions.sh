# Sourced by mvnw. Apache's wrapper takes any Java, and ignores the mirrors in settings.xml.

if jdk=$("$scriptDir/gramme" jdk 2>/dev/null); then export JAVA_HOME="$jdk"; fi

# Prints the URL of the mirror of the repository "central" in the settings file $1. As in Maven, an exact match takes
# precedence over the first pattern.
mirror_in() {
  [ -r "$1" ] || return 0
  tr -d ' \t\r\n' <"$1" | awk '
    function element(xml, name) {
      if (!match(xml, "<" name ">[^<]*")) return ""
      return substr(xml, RSTART + length(name) + 2, RLENGTH - length(name) - 2)
    }
    {
      gsub(/<!--([^-]|-[^-])*-->/, "")
      count = split($0, mirrors, "<mirror>")
      for (i = 2; i <= count; i++) {
        of = "," element(mirrors[i], "mirrorOf") ","
        if (of == ",central,") { url = element(mirrors[i], "url"); break }
        if (url == "" && of ~ /,(central|[*]|external:[*]),/ && of !~ /,!central,/) url = element(mirrors[i], "url")
      }
      while (match(url, /[$][{]env[.][A-Za-z0-9_]+[}]/))
        url = substr(url, 1, RSTART - 1) ENVIRON[substr(url, RSTART + 6, RLENGTH - 7)] substr(url, RSTART + RLENGTH)
      print url
    }'
}

# Lets an installed Maven download the distribution, because it knows all mirrors, proxies and passwords.
# With MVNW_REPOURL, or without a Maven, this only points distributionUrl to the mirror, if any, and returns 1.
fetch_from_repository() {
  version=${distributionUrlNameMain#apache-maven-} settings=$MAVEN_USER_HOME/settings.xml before=
  for argument in ${MAVEN_ARGS-} "$@"; do
    case $before in -s | --settings) settings=$argument ;; esac
    case $argument in --settings=*) settings=${argument#*=} ;; esac
    before=$argument
  done
  case $settings in /*) ;; *) settings=$PWD/$settings ;; esac

  if [ -z "${MVNW_REPOURL-}" ] && command -v mvn >/dev/null; then
    # Without resumed downloads, two wrappers that start together never write to the same file.
    set -- -B -q -Daether.connector.resumeDownloads=false org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy \
      "-Dartifact=org.apache.maven:apache-maven:$version:${distributionUrlName#*-bin.}:bin" \
      "-DoutputDirectory=$TMP_DOWNLOAD_DIR"
    if [ -f "$settings" ]; then set -- -s "$settings" "$@"; fi
    (cd "$TMP_DOWNLOAD_DIR" && MAVEN_ARGS='' mvn "$@" </dev/null >&2) ||
      die "mvnw: the installed Maven could not download Maven $version. Set MVNW_REPOURL to a repository that has it."
    return 0
  fi

  repository=${MVNW_REPOURL:-$(mirror_in "$settings")}
  if [ -n "$repository" ]; then
    distributionUrl=${repository%/}/org/apache/maven/apache-maven/$version/$distributionUrlName
  fi
  verbose "Downloading from: $distributionUrl"
  return 1
}
