import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { slug } from "github-slugger";
import { defineConfig } from "vitepress";
import { copyLinkedFiles, rewriteLinks } from "./links.ts";
import { route, root, sidebar } from "./pages.ts";
import { labelCells } from "./tables.ts";

export default defineConfig({
  title: "Sorcha Peer",
  description: "A Java implementation of the Sorcha Peer Service",
  lang: "en-GB",
  srcDir: root,
  srcExclude: ["**/target/**"],
  outDir: join(root, "target/site"),
  cacheDir: join(root, "target/site-cache"),
  rewrites: route,
  markdown: {
    // The pages are also read in the repository, so they keep GitHub's anchors and plain braces.
    anchor: { slugify: (heading: string): string => slug(heading) },
    attrs: { disable: true },
    languageAlias: { haproxy: "ini", squid: "ini", tinyproxy: "ini" },
    languages: ["ini"],
    config: (markdown): void => {
      markdown.use(rewriteLinks).use(labelCells);
    },
  },
  themeConfig: {
    nav: [
      { text: "Contents", link: "/docs/" },
      { text: "Commands", link: "/docs/reference/commands" },
    ],
    sidebar: sidebar(),
    outline: [2, 3],
    search: { provider: "local", options: { detailedView: true } },
  },
  vite: {
    // The pages lie outside this package, where they would not find Vue.
    resolve: { alias: { vue: dirname(createRequire(import.meta.url).resolve("vue")) } },
    // The search index is one large chunk, which loads only when somebody searches.
    build: { chunkSizeWarningLimit: 2000 },
  },
  buildEnd: ({ outDir }): void => copyLinkedFiles(outDir),
});
