/**
 * Creates the home for a gateway, an unattended computer that runs sources and feeds for a profile.
 * This runs in the vault, the process with the profile's keys, so the gateway's keys reach no other process.
 */
import { z } from 'zod';
import { delegateName } from '../../../core/features/delegates/operations/delegates.ts';
import { path, wei } from '../../../core/platform/operations/shapes.ts';
import { createGateway } from '../../../core/program/member/gateway.ts';
import type { MemberProgram } from '../../../core/program/member/program.ts';

const request = z.strictObject({ name: delegateName, workingBalance: wei, home: path, passphrase: z.string() });

export function addGateway({ call, member }: MemberProgram, value: unknown) {
  const { home, passphrase, ...wanted } = request.parse(value);
  const { openHome } = member;
  return createGateway({ call, home: openHome.home, withDocuments: (work) => work(openHome.documents) }, wanted, {
    home,
    lock: { passphrase },
  }).finally(() => member.changed('delegates'));
}
