/**
 * Implements `vouchsafe verify`, which checks that a block is final without trusting the server that supplies it.
 * The block's *certificate* must have signatures from a quorum of validator groups.
 * The check relies on the chain's genesis document, and on the network file's checkpoint if one is given.
 */

import { say } from '../../base/sentence.ts';
import { ChainProvider } from '../../platform/chain/connection/ethers-provider.ts';
import { BlockClient } from '../../platform/chain/validators/block-client.ts';
import { readGenesisFile } from '../../platform/ledger/genesis-file.ts';
import { verifyBlock } from '../../platform/network-file/block-verification.ts';
import { readNetworkFile } from '../../platform/rules/network/network-file.ts';
import { textFile } from '../../platform/system/text-file.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { addResult, formatSeconds, print, printFields } from '../output/output.ts';
import { auditorAccess } from './auditor-access.ts';

export async function verify(options: {
  readonly block: string;
  readonly genesis: string;
  readonly node: string;
  readonly network?: string;
  readonly access?: string;
}): Promise<void> {
  const height = wholeNumber(options.block, '--block');
  if (height < 1) throw argumentInvalid('--block must be at least 1, because the genesis block has no certificate');
  if (!URL.canParse(options.node)) throw argumentInvalid(`"${options.node}" is not an address such as http://127.0.0.1:17604`);

  const document = await readGenesisFile(options.genesis);
  const { access, networkFile } = await auditorAccess(options.access);
  const text = options.network === undefined ? networkFile : await textFile(options.network, say`the network file`);
  const network = text === undefined ? undefined : readNetworkFile(text).network;
  using provider = new ChainProvider([options.node], document.chainId, { authority: network?.authority, nodes: network?.nodes, access });
  const verified = await verifyBlock(document, new BlockClient((payload) => provider._send(payload)), height, network?.checkpoint);
  if (verified === null) throw argumentInvalid(`there is no final block ${height} yet`);
  const { hash, block, signers, committee } = verified;
  const { header, transactions } = block;
  addResult('verify', {
    ...header,
    block: height,
    hash,
    final: true,
    time: header.timestampSeconds,
    transactions: transactions.length,
    signers,
  });

  printFields({
    block: `${height}  ${hash}`,
    final: `yes: ${signers.length} of ${committee.groups} groups signed it, which is a quorum`,
    parent: header.parentHash,
    time: formatSeconds(header.timestampSeconds),
    'epoch, view': `${header.epoch}, ${header.view}`,
    transactions: transactions.length,
    'state root': header.stateRoot,
  });
  for (const { group, keys } of signers) print(`group ${group + 1}: ${keys.join(', ')}`);
}
