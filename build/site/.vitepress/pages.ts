import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { DefaultTheme } from "vitepress";

/** The repository. All its Markdown files are pages, because the manual links to many of them. */
export const root: string = fileURLToPath(new URL("../../..", import.meta.url));

/** A folder's README becomes its index page, and the page that the program writes joins the reference. */
export function route(page: string): string {
  if (page === "build/site/commands.md") return "docs/reference/commands.md";
  return page.replace(/README\.md$/, "index.md");
}

/** Reads the navigation from the manual's table of contents. */
export function sidebar(): DefaultTheme.SidebarItem[] {
  const [, ...parts] = readFileSync(join(root, "docs/README.md"), "utf8").split(/^## /m);
  return parts.map((part) => ({
    text: part.slice(0, part.indexOf("\n")),
    collapsed: false,
    items: [...part.matchAll(/^- \[(.+?)]\((.+?)\)/gm)].map(([, text, page]) => ({
      text,
      link: join("/docs", route(page)).replace(/(index)?\.md$/, ""),
    })),
  }));
}
