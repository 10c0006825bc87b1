/** Defines what each pseudonym (a member's account) keeps at a storage node, and which revoked pseudonyms the operator wants freed. */

/** The default charge for each file, header and key share. */
export const OVERHEAD_BYTES = 8 * 2 ** 10;

/** Added in version 11 of the proxy's database. A header's `ciphertext_hash` is null until the node has seen its record on the chain. */
export const footprintSchema = (extensionRows: string) => `
ALTER TABLE upload ADD received INTEGER NOT NULL DEFAULT 0;
ALTER TABLE header ADD stored_ms INTEGER NOT NULL DEFAULT 0;
ALTER TABLE header ADD ciphertext_hash TEXT;
UPDATE header SET stored_ms = 1000 * unixepoch();
ALTER TABLE sale_grant ADD owner TEXT;
UPDATE sale_grant SET owner = (SELECT owner FROM ciphertext WHERE sha256 = ciphertext_hash ORDER BY stored_ms LIMIT 1);
UPDATE ciphertext SET stored_ms = 1000 * unixepoch();
ALTER TABLE ciphertext ADD is_recorded INTEGER NOT NULL DEFAULT 0;
CREATE INDEX ciphertext_recorded ON ciphertext (is_recorded);
CREATE INDEX header_file ON header (ciphertext_hash);
CREATE INDEX sale_grant_of_owner ON sale_grant (owner, ciphertext_hash);
CREATE TABLE freed_owner (owner TEXT PRIMARY KEY, is_new INTEGER NOT NULL) STRICT;
CREATE VIEW footprint (owner, items, file_bytes, other_bytes) AS
  SELECT owner, items, bytes, 0 FROM owner_usage
  UNION ALL SELECT owner, 0, 0, received FROM upload
  UNION ALL SELECT owner, 1, 0, 0 FROM sale_grant
  UNION ALL SELECT owner, 1, 0, 0 FROM share_grant
  UNION ALL SELECT owner, 0, 0, length(content) FROM preview
  UNION ALL SELECT owner, 0, 0, octet_length(words) FROM catalogue
  UNION ALL SELECT owner, 0, 0, octet_length(text) FROM terms${extensionRows}`;

/** An SQL condition for the rows whose owner's storage was not freed. */
export const notFreed = 'owner NOT IN (SELECT owner FROM freed_owner)';
