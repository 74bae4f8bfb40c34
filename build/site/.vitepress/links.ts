/** Makes the links that work in the repository work on the site. VitePress itself checks those between pages. */
import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { MarkdownRenderer } from "vitepress";
import { root, route } from "./pages.ts";

/** The linked files and folders that are not pages, relative to the repository. */
const linked = new Set<string>();

export function rewriteLinks(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("repository-links", ({ tokens, env }): void => {
    for (const token of tokens.flatMap((block) => block.children ?? [])) {
      const [path, anchor] = (token.attrGet("href") ?? "").split("#");
      if (path === "" || path.includes(":")) continue;
      const target = join(dirname(env.path), path);
      const page = path.endsWith(".md") ? path : join(path, "README.md");
      if (existsSync(join(dirname(env.path), page))) {
        token.attrSet("href", route(page) + (anchor ? `#${anchor}` : ""));
      } else if (existsSync(target)) {
        linked.add(relative(root, target));
        token.attrSet("href", statSync(target).isDirectory() ? join(path, "files.html") : path);
        // With a target, VitePress leaves the link to the browser.
        token.attrSet("target", "_self");
      } else {
        throw new Error(`${env.relativePath}: the link to ${path} is broken`);
      }
    }
  });
}

/** Copies what the pages link to, and gives each folder a list of its files. */
export function copyLinkedFiles(site: string): void {
  for (const path of linked) {
    // Only tracked files are published, because the folder of an example may hold a node's keys.
    const files = execFileSync("git", ["ls-files", "-z", "--", path], { cwd: root, encoding: "utf8" })
      .split("\0")
      .filter((file) => file !== "" && existsSync(join(root, file)));
    for (const file of files) cpSync(join(root, file), join(site, file));
    if (statSync(join(root, path)).isDirectory()) {
      mkdirSync(join(site, path), { recursive: true });
      writeFileSync(join(site, path, "files.html"), listing(path, files));
    }
  }
}

function listing(folder: string, files: string[]): string {
  const items = files.map((file) => relative(folder, file)).map((name) => `<li><a href="${encodeURI(name)}">${name}</a>`);
  return `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">
<title>${folder}</title><body style="font: 1rem/1.8 sans-serif; margin: 2rem"><h1>${folder}</h1><ul>${items.join("")}</ul>`;
}
