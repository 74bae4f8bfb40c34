import { computed } from '@preact/signals';
import { now } from './live';

/** Whether the authority has removed this node. Nobody answers it then, so it knows nothing about the others. */
export const isRemoved = computed(() => now.value?.status.findings.some(({ code }) => code === 'network.removed') ?? false);
