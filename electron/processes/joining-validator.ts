/** A validator that joins a network of others: made where its home is still empty, and asked where it stands. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { ValidatorClient } from '../../core/adapters/chain/validator-client.ts';
import { createValidator, genesisOf } from '../../core/services/validator-creation.ts';
import { type NetworkAuthority, readNetworkFile } from '../../core/sharing/network-file.ts';
import type { JoinedValidatorView } from '../views.ts';

/** It answers from the same process. */
const answerMs = 5_000;

/** What a validator is made from: the text of its network's file, and where the others reach it. */
export const joiningSchema = z.strictObject({ networkFile: z.string(), host: z.string().max(255) });

/** Makes the validator, unless an earlier start of this process has. @throws AppError `NETWORK_FILE_*`, `VALIDATOR_PLAN_INVALID`, `SERVICE_*` */
export async function makeJoiningValidator(home: string, key: Uint8Array, joining: z.infer<typeof joiningSchema>): Promise<void> {
  if (existsSync(join(home, 'service.json'))) return;
  const { networkFile, host } = joining;
  await createValidator({
    home,
    lock: { key },
    genesis: await genesisOf(readNetworkFile(networkFile).network),
    host,
    port: 0,
    rpcPort: 0,
  });
}

/** Where the validator at this address stands. @throws AppError `SERVICE_*` */
export async function standingOf(url: string, authority?: NetworkAuthority): Promise<JoinedValidatorView['standing']> {
  const { key, height, groups, isMute, peers } = await new ValidatorClient(url, answerMs, authority).status();
  const group = groups.findIndex((members) => members.includes(key));
  const others = new Set(groups.flat().filter((member) => member !== key));
  const connected = peers.filter(({ name, state }) => state === 'connected' && others.has(name));
  return { height, group: group < 0 ? null : group, isMute, connected: connected.length, others: others.size };
}
