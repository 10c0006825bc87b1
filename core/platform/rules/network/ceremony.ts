/**
 * The records and messages of a ceremony, in which members together make the keys that create and check the network's zero-knowledge
 * proofs. The members take turns to contribute randomness, and the service (authority) of one operating company, called the host, keeps the
 * files. Phase 1 produces the general Powers of Tau file, and phase 2 a proving key for each circuit (docs/spec/proving.md).
 */
import { sha256 } from '@noble/hashes/sha2.js';
import { z } from 'zod';
import { type Hex, toHex, utf8 } from '../../../base/bytes.ts';
import { hexOfLength, hexUpTo } from '../../../base/hex-shapes.ts';
import { localizedTextShape } from '../../../base/localized-text-shape.ts';
import type { Sentence } from '../../../base/sentence.ts';
import { visibleLine } from '../../../base/visible-text.ts';
import { inGroups } from './signer-code.ts';

/**
 * The maximum number of contributions per phase.
 * A limit is needed because the network file, the signed description of the network, lists every contribution.
 */
export const CONTRIBUTIONS_MAX = 64;
export const CONTRIBUTOR_NAME_MAX = 60;
/**
 * The maximum number of digits in a contributor's name.
 * Each contribution has a code (a short hash), and members look for their codes in the list of contributors.
 * If names could have more digits, a dishonest host of the ceremony could drop a contribution without being noticed.
 * The host would show the code of the dropped contribution inside a name.
 */
export const CONTRIBUTOR_DIGITS_MAX = 6;
/** A turn ends if its contributor makes no progress for this long. */
export const TURN_MS = 30 * 60_000;
/** The longest turn. The host cannot verify a contributor's reports of progress, so they must not extend a turn for ever. */
export const TURN_MS_MAX = 6 * 3600_000;
export const CEREMONY_FILE_BYTES_MAX = 256 * 2 ** 20;
export const CEREMONY_CHUNK_BYTES = 4 * 2 ** 20;

export const contributorName = z
  .string()
  .min(1)
  .max(CONTRIBUTOR_NAME_MAX)
  .refine((name) => visibleLine(name) === name && !name.includes('"'), 'must be one line without quotation marks')
  .refine((name) => (name.match(/\p{N}/gu) ?? []).length <= CONTRIBUTOR_DIGITS_MAX, 'has too many digits');

const phase = z.literal([1, 2]);
export const contributorSchema = z.object({
  phase,
  /** The contributor chose this name. Nobody verifies it. */
  name: contributorName,
  /**
   * The first 128 bits of the contribution's hash.
   * To confirm that a person contributed, ask that person for their code, and compare it with this field.
   */
  code: z.string().regex(/^[0-9A-F]{4}(?:-[0-9A-F]{4}){7}$/),
});
export type Contributor = z.infer<typeof contributorSchema>;

export const contributorsSchema = z.array(contributorSchema).max(2 * CONTRIBUTIONS_MAX);
export const ceremonyFile = z.object({ sha256: hexOfLength(32), bytes: z.int().positive().max(CEREMONY_FILE_BYTES_MAX) });
export type CeremonyFile = z.infer<typeof ceremonyFile>;
const transcript = hexUpTo(1024 * CONTRIBUTIONS_MAX);

/** A finished ceremony, as stored in a market's entry in the network file. */
export const ceremonySchema = z.object({
  /** The result of phase 1: the Powers of Tau file. */
  powers: ceremonyFile,
  /** The contributors of both phases. Phase 1 lists no contributors if `powers` is the public Powers of Tau file. */
  contributors: contributorsSchema,
  /** The record of the contributions to phase 2, keyed by circuit name. */
  transcripts: z.record(z.string().max(80), transcript),
});
export type Ceremony = z.infer<typeof ceremonySchema>;

export const qualityPartSchema = z.object({ keys: z.array(ceremonyFile).length(1), contributors: contributorsSchema });

/** The state of a ceremony at the authority that runs it (the host). */
export const hostedSchema = z.object({
  /** Identifies the proving keys that the ceremony will replace. See {@link replacedKeysId}. */
  replaces: hexOfLength(32),
  /** A rehearsal uses a small circuit and replaces no keys. */
  isRehearsal: z.boolean(),
  /** Set if the only key is that for quality tests. Such a ceremony leaves the market's keys as they are. */
  isQuality: z.literal(true).optional(),
  /** A closed ceremony accepts no contributions. */
  isClosed: z.boolean(),
  phase,
  powers: ceremonyFile,
  /** The latest proving key of each circuit. Empty in phase 1. */
  keys: z.array(ceremonyFile).max(2),
  contributors: contributorsSchema,
  /**
   * The key for quality tests, if phase 2 makes it beside the market's keys.
   * It has its own contributors and codes, as it does in the network file.
   */
  quality: qualityPartSchema.optional(),
});
export type Hosted = z.infer<typeof hostedSchema>;

export const hostResponseSchema = z.object({
  ceremony: hostedSchema.nullable(),
  busyUntilMs: z.int().min(0).max(8e15).nullable(),
  isWorking: z.boolean(),
});
export type HostResponse = z.infer<typeof hostResponseSchema>;
export const tokenSchema = z.object({ token: hexOfLength(32) });
export const turnSchema = tokenSchema.extend({ ceremony: hostedSchema });
export const beginningSchema = z.object({
  powers: ceremonyFile.nullable(),
  ...hostedSchema.pick({ isRehearsal: true, isQuality: true }).shape,
});
export type Beginning = z.infer<typeof beginningSchema>;
export const contributionSchema = z.object({ files: z.array(ceremonyFile).min(1).max(3) });
export const closingSchema = z.object({ phase });
/** The parts of the latest proving keys that go into the network file. */
export const outcomeSchema = z.array(z.object({ verifyingKey: z.record(z.string(), z.unknown()), transcript })).max(2);
export type Outcome = z.infer<typeof outcomeSchema>;

/** The progress of a long step at the host, or null once the step is complete. */
export const progressSchema = z.object({ step: localizedTextShape(z.string().max(200), 1), fraction: z.number().min(0).max(1) }).nullable();
export type Progress = z.infer<typeof progressSchema>;

export interface CeremonyWatch {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((step: Sentence, fraction: number) => void) | undefined;
}

/** Returns the SHA-256 of a value's JSON. */
export function digestOf(value: unknown): Hex {
  return toHex(sha256(utf8(JSON.stringify(value))));
}

interface NetworkKeys {
  readonly circuits: Readonly<Record<string, { readonly provingKey: CeremonyFile }>>;
  readonly quality?: readonly unknown[] | undefined;
}

/** Identifies the proving keys of a market. */
export function keysId({ circuits }: NetworkKeys): Hex {
  return digestOf(
    Object.values(circuits)
      .map(({ provingKey }) => provingKey.sha256)
      .sort(),
  );
}

/** Identifies the newest key for quality tests, or its absence. The length is enough, because the list of these keys only grows. */
export function qualityKeysId({ quality = [] }: Pick<NetworkKeys, 'quality'>): Hex {
  return digestOf({ quality: quality.length });
}

/** Returns the `replaces` that a current ceremony has. */
export function replacedKeysId({ isQuality }: Pick<Hosted, 'isQuality'>, network: NetworkKeys): Hex {
  return isQuality ? qualityKeysId(network) : keysId(network);
}

/** Whether there is a ceremony, and the network still has the keys that it replaces. */
export function isCurrent<Found extends Hosted>(ceremony: Found | null, network: NetworkKeys): ceremony is Found {
  return ceremony !== null && ceremony.replaces === replacedKeysId(ceremony, network);
}

/**
 * Splits a ceremony into its *parts*, which share the phase 1 file and are otherwise independent.
 * A second part exists if phase 2 makes the key for quality tests beside the market's keys.
 */
export function partsOf(ceremony: Hosted): [Hosted, ...Hosted[]] {
  const { phase, quality } = ceremony;
  return phase === 2 && quality !== undefined ? [ceremony, { ...ceremony, ...quality, isQuality: true }] : [ceremony];
}

/** Computes the code of a contribution from the contribution's hashes. The code has eight groups of four hexadecimal digits. */
export function contributionCode(hashes: readonly Hex[]): string {
  return inGroups(digestOf(hashes).slice(2, 34));
}

/** Returns the contributors that a network file lists, without checking their contributions. */
export function contributorsOf(ceremony: Ceremony | undefined): Contributor[] {
  return ceremony?.contributors ?? [];
}

export function usesPublicFile({ contributors }: { readonly contributors: readonly { readonly phase: number }[] }): boolean {
  return contributors.every((contributor) => contributor.phase === 2);
}
