/** The URLs of nodes. A string may have several, separated by commas. */
export type Urls = string | URL | readonly (string | URL)[];

/** A comma, unless it is part of a password. */
const SEPARATOR = /,(?![^/]*@)/;

export function parseUrls(given: Urls | undefined): URL[] {
  return [given ?? []]
    .flat()
    .flatMap((list) => String(list).split(SEPARATOR))
    .map((url) => url.trim())
    .filter((url) => url !== "")
    .map(parseUrl);
}

function parseUrl(text: string): URL {
  if (/^https?:\/\/([^/?#]*@)?[^\s?#@]+$/i.test(text) && URL.canParse(text)) return new URL(text);
  const shown = text.replace(/^(\w+:\/\/)?.*@/s, "$1");
  const advice = shown === text ? "with an IPv6 address in brackets" : "and percent-encode the password";
  throw new TypeError(`invalid URL '${shown}'. Use http://HOST:PORT, ${advice}`);
}

/** Returns the URL without a password or a final slash. */
export function baseOf(url: URL): string {
  return url.origin + url.pathname.replace(/\/+$/, "");
}
