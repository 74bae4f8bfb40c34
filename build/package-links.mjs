/**
 * Leaves no dead link in the manual of a package. A link to a file that only the source code has becomes its text, followed
 * by the file's path. Any other dead link fails the build. PageLinksTest checks the links to headings.
 *
 *   node build/package-links.mjs FOLDER
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const source = fileURLToPath(new URL("..", import.meta.url));
const folder = process.argv[2];

// Code comes first, so that what looks like a link inside it stays as it is.
const codeOrLink = /^ *```.*?^ *```|`[^`\n]*`|!?\[((?:[^[\]]|\[[^[\]]*\])*)\]\(([^)\s#]*)[^)\s]*\)/gms;

for (const page of readdirSync(folder, { recursive: true }).filter((name) => name.endsWith(".md"))) {
  const text = readFileSync(join(folder, page), "utf8").replace(codeOrLink, (whole, label, path) => {
    if (!path || path.includes(":")) return whole;
    const target = join(dirname(page), path);
    if (existsSync(join(folder, target))) return whole;
    if (!existsSync(join(source, target))) {
      console.error(`package: ${page}: the link to ${path} is broken`);
      process.exitCode = 1;
    }
    return label === `\`${target}\`` ? `${label} (in the source code)` : `${label} (\`${target}\` in the source code)`;
  });
  writeFileSync(join(folder, page), text);
}
