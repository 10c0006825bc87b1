/** The file operations that channels add to a home's tables. They seal and open the table of a data message, and read a traded key. */

import type { Sealing } from '../../platform/rules/market/sealed-payload.ts';
import type { TransferOptions } from '../../platform/rules/messages/service-ports.ts';
import { sealedLength, sealPayload } from '../../platform/rules/seals/payload.ts';
import { nodeAead } from '../../platform/system/node-aead.ts';
import type { HomeTables, TableFacts } from '../../platform/tables/home-tables.ts';
import { payloadOf, withTable } from '../../platform/tables/table-folder.ts';
import { type ExpectedPeriod, openMessageTable, type SealedTable } from './message-table.ts';

export function channelTableMethods(tables: HomeTables) {
  return {
    /** Returns the first cell of a received table's column, or null if there is no such column of texts. */
    firstReceivedText(offerId: string, position: number): Promise<string | null> {
      return withTable(tables.receivedFiles(offerId), async (table) => {
        if (table.columns[position]?.kind !== 'text') return null;
        for await (const block of table.texts(position)) return block[0] ?? null;
        return null;
      });
    },

    /** Returns a dataset's sealed payload, for a message of a channel. */
    async seal({ datasetId, seed }: TableFacts, sealing: Sealing, { signal }: TransferOptions): Promise<Uint8Array> {
      const { bytes, source } = await payloadOf(tables.ownFiles(datasetId), seed);
      const sealed = new Uint8Array(sealedLength(bytes));
      let offset = 0;
      for await (const piece of sealPayload(nodeAead, sealing, { bytes, pieces: source() })) {
        signal?.throwIfAborted();
        sealed.set(piece, offset);
        offset += piece.length;
      }
      return sealed;
    },

    /** Decrypts and checks the table of a data message. The caller stores the result in the archive. */
    async openMessage(offerId: string, sealed: SealedTable, expected: ExpectedPeriod, options: TransferOptions) {
      return openMessageTable(tables.receivedFiles(offerId), sealed, expected, await tables.hash(), options);
    },
  };
}

type Methods = ReturnType<typeof channelTableMethods>;
declare module '../../platform/tables/home-tables.ts' {
  interface TableWorker extends Methods {}
}
