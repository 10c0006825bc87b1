/** When data changes, the main process sends the window a list of topics. Each query declares the topics that reload it. */
import type { Topic } from '../../core/platform/operations/shapes.ts';
import { contract } from '../../electron/ipc-contract.ts';

export function channelsToReload(topics: readonly Topic[]): string[] {
  return Object.entries(contract).flatMap(([name, { reloadsOn }]) => (reloadsOn.some((topic) => topics.includes(topic)) ? [name] : []));
}
