/**
 * Defines and validates the manifest, the first entry of a backup (docs/spec/formats-files.md, "Backups").
 * A backup contains one or more homes.
 * A home is the folder with the keys and data of a person, the network's operator, a key service (`pkg`) or a storage node (`proxy`), and
 * its small encrypted files are called documents. The manifest states the kind of home, and lists every file with its size and SHA-256.
 */
import { z } from 'zod';
import type { Hex } from '../../base/bytes.ts';
import { hexOfLength } from '../../base/hex-shapes.ts';
import { plaintextBytesMax } from '../../crypto/file-stream.ts';
import { documentBytesMax } from '../../crypto/sealed-document.ts';
import { archiveFile } from './archive.ts';

/**
 * The newest manifest version. Version 2 is for a single home, and version 3 for all homes of a network together.
 * Version 1 is only read. It has no `kind`, and always holds a person's home.
 */
export const manifestVersionMax = 3;
/**
 * Encrypting ("sealing") a document adds a header, a digest, a check value and a tag.
 * Together these need far less than the extra 1024 bytes.
 */
const sealedDocumentBytesMax = documentBytesMax + 1024;
const tarBlockBytes = 512;

/** The settings of a home's scheduled backups. Only a scheduled backup includes them, because they hold that backup's passphrase. */
export const scheduleName = 'backup-schedule.json';
const documentPath = 'network\\.json|backup-schedule\\.json|documents/[a-z0-9][a-z0-9-]{0,99}';
/**
 * Matches the files in the folder of a version 1 dataset or of a table.
 * A backup omits a table's commitment and proofs, because they can be recomputed.
 */
const folderFile = '(?:dataset\\.json|original|table\\.json|table|added|(?:column|table|added)-(?:0|[1-9][0-9]{0,3}))';
const datasetPath = `datasets/[0-9a-f]{64}/${folderFile}`;
/** Matches a source's readings, their summaries, and the files in which the source notes its progress. */
const journalPath = 'journals/[0-9a-f]{16}/(?:[0-9]{1,10}\\.(?:readings|summary)|files|variables|spool|kept)';
const ciphertextPath = 'ciphertexts/[0-9a-f]{64}';
/**
 * The backup of an app profile's delegate, which is a second home without the recovery phrase.
 * It is a whole backup file inside the profile's backup, and has the same passphrase.
 */
export const delegateBackup = 'delegate.vouchsafe-backup';
const artifactPath = 'artifacts/[0-9a-f]{64}';
/** Matches the home folders inside a network's folder. */
const homeName = '(?:operator|pkg|front|validators/validator-[1-9]|proxy-[1-9][0-9]?|validator-[1-9][0-9]?-[1-9][0-9]?)';
/** Matches the LevelDB files of a ledger. */
const ledgerPath = 'ledger/(?:CURRENT|MANIFEST-[0-9]{6,20}|[0-9]{6,20}\\.(?:ldb|log))';

/**
 * For each kind of home, `paths` matches the files that a backup may contain, and `needed` lists the files that it must contain.
 * The patterns reject absolute paths and `..`.
 * They also allow each name in only one letter case, because a file system could treat "a" and "A" as the same name.
 */
const homeKinds = {
  person: {
    paths: matchAnyOf(
      documentPath,
      datasetPath,
      `received/(?:0|[1-9][0-9]{0,77})/${folderFile}`,
      journalPath,
      ciphertextPath,
      archiveFile.replace('.', '\\.'),
      delegateBackup.replace('.', '\\.'),
    ),
    // A standalone home has no network file.
    needed: ['documents/identity'],
  },
  operator: { paths: matchAnyOf(documentPath, 'genesis\\.json'), needed: ['documents/operator', 'network.json'] },
  pkg: {
    paths: matchAnyOf(documentPath, 'service\\.json', 'pkg\\.sqlite'),
    needed: ['documents/pkg-authority', 'network.json', 'service.json'],
  },
  proxy: {
    paths: matchAnyOf(documentPath, 'service\\.json', 'proxy\\.sqlite', ciphertextPath, artifactPath),
    needed: ['documents/proxy-keys', 'network.json', 'service.json'],
  },
  network: {
    paths: matchAnyOf(
      ...['network\\.json', 'backup-schedule\\.json', 'genesis\\.json', artifactPath, ledgerPath],
      ...['node\\.json', 'validators/chain-state\\.json'],
      `${homeName}/(?:${documentPath}|genesis\\.json|service\\.json|(?:pkg|proxy)\\.sqlite|${ciphertextPath})`,
    ),
    needed: ['network.json', 'operator/documents/operator', 'pkg/documents/pkg-authority', 'pkg/service.json'],
  },
} as const;
export type HomeKind = keyof typeof homeKinds;

function matchAnyOf(...patterns: readonly string[]): RegExp {
  return new RegExp(`^(?:${patterns.join('|')})$`);
}

const networkHome = matchAnyOf(homeName);
const fileShape = z.strictObject({
  path: z.string().max(200),
  size: z.int().min(0).max(plaintextBytesMax),
  sha256: hexOfLength(32),
});
const commonFields = {
  createdAtMs: z.int().min(0),
  /** The key that encrypts the home's documents. A restore encrypts this key with the new home's passphrase or keychain key. */
  homeKey: hexOfLength(32),
  files: z.array(fileShape),
};
/** The numbers of documents and received datasets in a person's archive, the SQLite file for finished purchases (archive.ts). */
const archivedShape = z.strictObject({ documents: z.int().min(0), received: z.int().min(0) });
export type ArchivedCounts = z.infer<typeof archivedShape>;
const datasetFile = z.string().regex(matchAnyOf(datasetPath));
export const manifestShape = z
  .discriminatedUnion('version', [
    z.strictObject({ version: z.literal(1), ...commonFields }),
    z.strictObject({
      version: z.literal(2),
      kind: z.enum(['person', 'operator', 'pkg', 'proxy']),
      ...commonFields,
      archived: archivedShape.optional(),
      /** Maps each further name of a file that versions of a dataset share to the name under which `files` lists it. */
      links: z.record(datasetFile, datasetFile).optional(),
    }),
    /** `homeKey` is the key of the operator's home. `homes` maps the folder of each home to that home's key. */
    z.strictObject({
      version: z.literal(3),
      kind: z.literal('network'),
      ...commonFields,
      homes: z.record(z.string().regex(networkHome), hexOfLength(32)),
    }),
  ])
  .superRefine((manifest, context) => {
    const { files } = manifest;
    const { paths, needed } = homeKinds[kindOfBackup(manifest)];
    const refuse = (message: string): void => context.addIssue({ code: 'custom', message });
    if (files.some(({ path }) => !paths.test(path))) refuse('it lists a file that does not belong in this kind of home');
    if (files.some(({ path }, index) => index > 0 && path <= (files[index - 1]?.path ?? ''))) refuse('its files are not in order');
    const listed = new Set(files.map(({ path }) => path));
    if (linksOf(manifest).some(([path, target]) => listed.has(path) || !listed.has(target))) refuse('a link does not fit its files');
    for (const path of needed) if (!listed.has(path)) refuse(`it does not list ${path}`);
    if (files.some(({ path, size }) => documentAt(path) !== null && size > sealedDocumentBytesMax)) refuse('a document is too large');
    if (files.some(({ path }) => documentAt(path) !== null && keyOfDocuments(manifest, path) === undefined))
      refuse('it lacks the key of a home');
    if (tarBytes(files) > plaintextBytesMax) refuse('its files are larger than a backup can be');
  });

export type BackupEntry = z.infer<typeof fileShape>;
/** The manifest lists the files in the order in which the backup's tar archive stores them. */
export type BackupManifest = z.infer<typeof manifestShape>;

export function kindOfBackup(manifest: { readonly version: number; readonly kind?: HomeKind }): HomeKind {
  return manifest.kind ?? 'person';
}

export function linksOf(manifest: { readonly version: number; readonly links?: Record<string, string> | undefined }): [string, string][] {
  return Object.entries(manifest.links ?? {});
}

/**
 * Splits a document's path into the home's folder and the document's name. Returns null if the file is not a document.
 * The returned `home` is an empty string unless the backup holds a whole network.
 */
export function documentAt(path: string): { readonly home: string; readonly name: string } | null {
  const [, home = '', name] = /^(?:(.+)\/)?documents\/([^/]+)$/.exec(path) ?? [];
  return name === undefined ? null : { home, name };
}

/** Returns the key that decrypts the documents of the home that contains `path`. */
export function keyOfDocuments(manifest: BackupManifest, path: string): Hex | undefined {
  return manifest.version === 3 ? manifest.homes[documentAt(path)?.home ?? ''] : manifest.homeKey;
}

/** Whether `folder`, inside a network's folder, is the home of the operator or of a service. */
export function isNetworkHome(folder: string): boolean {
  return networkHome.test(folder);
}

export function isValidatorHome(folder: string): boolean {
  return /^(?:validators\/)?validator-/.test(folder);
}

export function isBackupPath(kind: HomeKind, path: string): boolean {
  return homeKinds[kind].paths.test(path);
}

/** Returns the number of bytes that the files need in a tar archive. The result includes the archive's end marker, but not the manifest. */
export function tarBytes(files: readonly { readonly size: number }[]): number {
  return files.reduce((sum, { size }) => sum + entryBytes(size), 2 * tarBlockBytes);
}

export function entryBytes(size: number): number {
  return tarBlockBytes + Math.ceil(size / tarBlockBytes) * tarBlockBytes;
}
