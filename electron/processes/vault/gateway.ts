/**
 * Creates the home for a gateway, an unattended computer that runs sources and feeds for a profile.
 * This runs in the vault, the process with the profile's keys, so the gateway's keys reach no other process.
 */
import { z } from 'zod';
import { delegateName } from '../../../core/features/delegates/operations/delegates.ts';
import { path, wei } from '../../../core/platform/operations/shapes.ts';
import { createGateway, storeGatewayInvitation } from '../../../core/program/member/gateway.ts';
import type { MemberProgram } from '../../../core/program/member/program.ts';

const request = z.strictObject({
  name: delegateName,
  workingBalance: wei,
  home: path,
  passphrase: z.string(),
  supply: z.string().optional(),
});

export async function addGateway({ call, member }: MemberProgram, value: unknown): Promise<void> {
  const { home, passphrase, supply, ...wanted } = request.parse(value);
  const { documents, clock, home: ownHome } = member.openHome;
  const lock = { passphrase };
  const creating = createGateway({ call, home: ownHome, withDocuments: (work) => work(documents) }, wanted, { home, lock });
  const { address } = await creating.finally(() => member.changed('delegates'));
  if (supply === undefined) return;
  const { invitation } = await call('supply.handOver', { supply, delegate: address });
  await storeGatewayInvitation({ home, lock }, invitation, clock.nowMs());
}
