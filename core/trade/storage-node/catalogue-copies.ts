/**
 * Storage nodes (proxies) replicate each other's content. This module tells the copier (copier.ts) how to copy what buyers browse:
 * catalogue entries and terms of use. The other proxy is not trusted, so each item passes the same checks as an upload.
 * In the results, `settled` means that nothing remains to be done, `early` that the item cannot be checked yet, and `absent` that the copy
 * should be retried later.
 */

import { termsHash } from '../../platform/rules/market/terms-of-use.ts';
import { type CatalogueStore, isOwnersEntry, storeCopiedTerms, storedEntry, storedTerms, storeEntry } from './catalogue.ts';
import type { CopyKind } from './extension.ts';

export function termsCopies(options: CatalogueStore, signal: AbortSignal): CopyKind {
  return {
    need: async ({ id }) => (storedTerms(options.database, id) === undefined ? 'missing' : 'settled'),
    async copy({ id }, { client, signingKey }) {
      const text = await client.terms(id, signal);
      if (termsHash(text) !== id) return 'invalid';
      storeCopiedTerms(options, signingKey, text);
      return 'settled';
    },
  };
}

export function entryCopies(options: CatalogueStore, signal: AbortSignal): CopyKind {
  const { database, chain, orders } = options;
  return {
    async need({ id, revision }) {
      if ((storedEntry(database, id)?.serial ?? 0) >= revision) return 'settled';
      return (await chain.dataRecord(id)) === null ? 'early' : 'missing';
    },
    async copy({ id, revision }, { client }) {
      const entry = await client.entry(id, signal);
      if (entry === null) return 'absent';
      if (entry.datasetId !== id || entry.serial < revision || !(await isOwnersEntry(options, entry))) return 'invalid';
      // `words` is the entry's description, and an empty description withdraws the dataset. If the owner has ordered the dataset's
      // deletion, store only such a withdrawal, because it overrules the old entry that other proxies may still have.
      if (entry.words === '' || !orders.has(id)) storeEntry(options, entry);
      return 'settled';
    },
  };
}
