/** Adds listings to a storage node: their tables, routes and copies. */
import type { NodeExtension } from '../../../trade/storage-node/extension.ts';
import { listingCopies, previewCopies } from './listing-copies.ts';
import { addListingRoutes, endedColumn, listingRoom, listingTables } from './listings.ts';

const inventoryRows = `
INSERT INTO inventory SELECT NULL, 'listing', listing_id, version FROM listing_version;
INSERT INTO inventory SELECT NULL, 'preview', listing_id, newest FROM listing JOIN preview ON name = 'listing ' || listing_id;`;

const inventoryTriggers = `;
CREATE TRIGGER list_listing AFTER INSERT ON listing_version BEGIN
  INSERT INTO inventory VALUES (NULL, 'listing', new.listing_id, new.version);
END;
CREATE TRIGGER list_preview AFTER INSERT ON preview WHEN new.name LIKE 'listing %' BEGIN
  DELETE FROM inventory WHERE kind = 'preview' AND id = new.dataset_id;
  INSERT INTO inventory SELECT NULL, 'preview', listing_id, newest FROM listing WHERE listing_id = new.dataset_id;
END;
CREATE TRIGGER unlist_preview AFTER DELETE ON preview WHEN old.name LIKE 'listing %' BEGIN
  DELETE FROM inventory WHERE kind = 'preview' AND id = old.dataset_id;
END`;

const footprintRows = `
  UNION ALL SELECT owner, 0, 0, octet_length(signed) FROM listing JOIN listing_version USING (listing_id)`;

export const listingExtension: NodeExtension = {
  schema: { version6: listingTables, inventoryRows, inventoryTriggers, footprintRows, version13: endedColumn },
  statuses: { PROXY_LISTING_UNKNOWN: 404 },
  open: () => ({
    store: null,
    news: null,
    attach: addListingRoutes,
    copyKinds: (node) => ({ listing: listingCopies(node), preview: previewCopies(node) }),
    limitsOf: listingRoom,
    freeOwner({ database }, owner) {
      database.prepare("DELETE FROM preview WHERE owner = ? AND name LIKE 'listing %'").run(owner);
    },
  }),
};
