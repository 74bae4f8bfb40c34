import type { MarkdownRenderer } from "vitepress";

/** Gives each cell the heading of its column, which the theme shows when it stacks the cells on a phone. */
export function labelCells(markdown: MarkdownRenderer): void {
  markdown.core.ruler.push("cell-labels", ({ tokens }): void => {
    let headings: string[] = [];
    let column = 0;
    for (const [index, token] of tokens.entries()) {
      if (token.type === "table_open") headings = [];
      if (token.type === "tr_open") column = 0;
      if (token.type === "th_open") headings.push((tokens[index + 1].children ?? []).map((part) => part.content).join(""));
      if (token.type === "td_open") token.attrSet("data-label", headings[column++]);
    }
  });
}
