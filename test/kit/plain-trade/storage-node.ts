/** Takes the place of core/program/storage-node/start.ts, and starts a storage node without any feature. */
import { type StorageNodeConfig, startStorageNode } from '../../../core/trade/storage-node/proxy.ts';

export function startProxy(config: Omit<StorageNodeConfig, 'extensions'>) {
  return startStorageNode({ ...config, extensions: [] });
}
