import { word } from '../commands';
import { now } from '../live';
import { AsCommand } from '../ui/bits';
import { useApi } from '../ui/use-api';

function matches(patterns: string[], topic: string): boolean {
  return patterns.some((pattern) => (pattern.endsWith('*') ? topic.startsWith(pattern.slice(0, -1)) : pattern === topic));
}

/** Returns the patterns of the topics in which this node may publish; none until that is known. */
function usePublishable(): string[] {
  const network = useApi('network', 15_000).data;
  const role = network?.self?.role;
  const members = useApi(role === 'leaf' ? 'network/members' : '', 15_000).data?.members;
  if (role === 'leaf') {
    return members?.find(({ id }) => id === now.value?.status.id)?.rights?.publish ?? [];
  }
  return network && role !== 'read-only' ? ['*'] : [];
}

/** Suggests a command for one of these topics, if this node may publish in any. The name takes the place of a wildcard. */
export function PublishExample({ patterns, name, command }: { patterns: string[]; name: string; command: (topic: string) => string }) {
  const allowed = usePublishable();
  const topic = [...patterns, ...allowed].map((pattern) => pattern.replace('*', name)).find((one) => matches(patterns, one) && matches(allowed, one));
  return topic ? <AsCommand command={command(word(topic))} label="To publish one" /> : null;
}
