/** Starts a storage node (proxy) with all features. This is the one list of the features that extend a storage node. */
import { NODE_SLOTS_MAX, WAITING_MESSAGES_MAX } from '../../features/channels/rules/slots.ts';
import { slotExtension } from '../../features/channels/storage-node/extension.ts';
import { CUSTOMER_MACHINES_MAX } from '../../features/fleets/rules/limits.ts';
import { defaultMailboxLimits, mailboxExtension } from '../../features/fleets/storage-node/extension.ts';
import type { MailboxLimits } from '../../features/fleets/storage-node/mailboxes.ts';
import { listingExtension } from '../../features/listings/storage-node/extension.ts';
import type { NodeExtension } from '../../trade/storage-node/extension.ts';
import { type ProxyLimits, type StorageNodeConfig, startStorageNode } from '../../trade/storage-node/proxy.ts';

export interface ProxyConfig extends Omit<StorageNodeConfig, 'extensions'> {
  readonly limits?: Partial<ProxyLimits & MailboxLimits & typeof defaultSlotLimits>;
}

/** One sender may fill the slots of all machines that a fleet's customer can have. */
const defaultSlotLimits = { totalSlotsMax: NODE_SLOTS_MAX, pairSlotsMax: CUSTOMER_MACHINES_MAX * WAITING_MESSAGES_MAX };

/** An extension with a separate store must also be listed in footprints.ts. */
export function nodeExtensions(limits: ProxyConfig['limits']): NodeExtension[] {
  return [listingExtension, mailboxExtension({ ...defaultMailboxLimits, ...limits }), slotExtension({ ...defaultSlotLimits, ...limits })];
}

/** @throws AppError if the port or the home is unusable */
export function startProxy(config: ProxyConfig) {
  return startStorageNode({ ...config, extensions: nodeExtensions(config.limits) });
}
