/** SQL that gives a storage node's database format 10, as version 0.4.0 wrote it. */
export const toStorageFormat10 = `
DROP VIEW footprint;
ALTER TABLE listing DROP ended;
DROP TABLE baseline;
DROP TABLE freed_owner;
DROP INDEX header_file;
DROP INDEX ciphertext_recorded;
ALTER TABLE ciphertext DROP is_recorded;
DROP INDEX sale_grant_of_owner;
ALTER TABLE upload DROP received;
ALTER TABLE header DROP stored_ms;
ALTER TABLE header DROP ciphertext_hash;
ALTER TABLE sale_grant DROP owner;
PRAGMA user_version = 10`;
