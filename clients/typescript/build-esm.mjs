// Completes the ES modules that tsc has written for bundlers. Node.js itself always loads the CommonJS build, so that
// `import` and `require` share their classes.

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

writeFileSync("dist/esm/package.json", '{ "type": "module" }\n');
for (const { module } of Object.values(JSON.parse(readFileSync("package.json", "utf8")).exports)) {
  // A default import of a CommonJS module gives all its exports.
  if (module) appendFileSync(module, `export * as default from "./${basename(module)}";\n`);
}
