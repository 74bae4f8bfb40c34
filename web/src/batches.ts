/** The node accepts no more items in one request. */
const MAX_ITEMS = 1_000;

/** Sends one request after another for some items, and returns the responses. */
export async function inBatches<Item, Response>(items: Item[], send: (batch: Item[]) => Promise<Response>): Promise<Response[]> {
  const responses: Response[] = [];
  for (let from = 0; from < items.length; from += MAX_ITEMS) {
    responses.push(await send(items.slice(from, from + MAX_ITEMS)));
  }
  return responses;
}

export function totalCount(responses: { count: number }[]): number {
  return responses.reduce((sum, response) => sum + response.count, 0);
}

/** A dialog has no room for a command with more items. */
const MAX_ARGUMENTS = 20;

/** Returns the part of a question with the command that names these items, unless that is too long. */
export function commandWith(start: string, items: (string | number)[]): { command?: string } {
  return items.length <= MAX_ARGUMENTS ? { command: `${start} ${items.join(' ')}` } : {};
}
