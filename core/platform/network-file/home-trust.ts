/**
 * Stores how far a home has verified the chain, so that verification can resume from that block, the anchor (docs/spec/verified-reads.md).
 * The record is an ordinary encrypted document, so backups contain it.
 */

import { join } from 'node:path';
import { say } from '../../base/sentence.ts';
import { type TrustStore, trustRecordSchema } from '../chain/verified/trust-store.ts';
import { homeDocuments } from '../home/home-documents.ts';
import { HomeStore } from '../home/home-store.ts';
import { notifySlowService } from '../http/connection/slow-services.ts';
import { singleDocument } from '../rules/documents/documents.ts';
import { isDamage } from '../rules/workflows/finished-steps.ts';
import { ifWritable } from '../system/atomic-file.ts';

const document = singleDocument('chain-trust', trustRecordSchema);
const stores = new WeakMap<HomeStore, TrustStore>();

/**
 * Returns the trust store of the home that this process holds open in `folder`. For a company's folder, that is the operator's home.
 * Each call returns the same object, so all providers of a home share one anchor. Returns undefined if the home is not open.
 */
export function trustIn(folder: string): TrustStore | undefined {
  const home = HomeStore.held(folder) ?? HomeStore.held(join(folder, 'operator'));
  return home && stores.getOrInsertComputed(home, sealedTrust);
}

/**
 * Creates the trust store of an open home. Without a record, verification simply starts again from the network file.
 * So a damaged document, a full disk or a closed home does not make a read of the chain fail.
 */
function sealedTrust(home: HomeStore): TrustStore {
  const documents = homeDocuments(home);
  const isOpen = () => HomeStore.held(home.folder) === home;
  return {
    async read() {
      try {
        return isOpen() ? ((await documents.load(document)) ?? null) : null;
      } catch (error) {
        if (!isDamage(error)) throw error;
        notifySlowService(
          say`The record of verified blocks in ${home.folder} is damaged. Vouchsafe verifies the chain again automatically, from the starting point that the network file names.`,
        );
        return null;
      }
    },
    async write(record) {
      if (isOpen()) await ifWritable(() => documents.save(document, record));
    },
  };
}
