/** Reads the auditor's file that a command gets with `--access`. */
import { ChainAccess } from '../../adapters/chain/chain-access.ts';
import { keySigner } from '../../adapters/http/request-signature.ts';
import { textFile } from '../../adapters/system/text-file.ts';
import { fromHex } from '../../base/bytes.ts';
import { say } from '../../base/sentence.ts';
import { requestKeyFrom } from '../../crypto/request-key.ts';
import { readAccessFile } from '../../sharing/access-file.ts';

/** `networkFile` is the text that came with the access. */
export async function auditorAccess(path: string | undefined): Promise<{ access?: ChainAccess; networkFile?: string }> {
  if (path === undefined) return {};
  const { secret, network } = readAccessFile(await textFile(path, say`the access file`));
  return { access: new ChainAccess(() => [keySigner(requestKeyFrom(fromHex(secret)))]), networkFile: network };
}
