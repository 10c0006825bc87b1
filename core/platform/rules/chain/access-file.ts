/**
 * Writes and parses an auditor's access file (docs/spec/chain-access.md). In a closed network, outsiders cannot read the chain, so the
 * operator gives an auditor this file. It holds the auditor's secret key, and the network file that lists the network's services.
 */
import { z } from 'zod';
import { AppError } from '../../../base/app-error.ts';
import type { Hex } from '../../../base/bytes.ts';
import { hexOfLength } from '../../../base/hex-shapes.ts';
import { tryParseJson } from '../../../base/json.ts';
import { NETWORK_FILE_BYTES_MAX } from '../network/network-file.ts';

/** `secret` is an Ed25519 private key, and `network` the text of the network file. */
const accessFileSchema = z.object({
  format: z.literal('vouchsafe-access-1'),
  secret: hexOfLength(32),
  network: z.string().max(NETWORK_FILE_BYTES_MAX),
});
type AccessFile = z.infer<typeof accessFileSchema>;

export function accessFileText(secret: Hex, network: string): string {
  return `${JSON.stringify({ format: 'vouchsafe-access-1', secret, network } satisfies AccessFile, null, 2)}\n`;
}

/** @throws AppError `ACCESS_FILE_MALFORMED` */
export function readAccessFile(text: string): AccessFile {
  const file = accessFileSchema.safeParse(tryParseJson(text)).data;
  if (file !== undefined) return file;
  throw new AppError('ACCESS_FILE_MALFORMED', {
    what: "The file is not an auditor's access file, or a part of it is missing.",
    consequence: 'Nothing was sent.',
    remedy: 'Ask the operator for the file again.',
  });
}
