/**
 * Creates the home for a gateway, an unattended computer that runs sources and feeds for a profile.
 * This runs in the vault, the process with the profile's keys, so the gateway's keys reach no other process.
 */
import { z } from 'zod';
import { delegateName } from '../../../core/operations/delegates.ts';
import { path, wei } from '../../../core/operations/shapes.ts';
import { createGateway } from '../../../core/services/member/membership/delegates/gateway.ts';
import { grantOf } from '../../../core/services/member/membership/delegates/grant.ts';
import type { MemberProgram } from '../../../core/services/member/program/program.ts';

const request = z.strictObject({ name: delegateName, workingBalance: wei, home: path, passphrase: z.string() });

export function addGateway({ call, member }: MemberProgram, value: unknown) {
  const { home, passphrase, ...wanted } = request.parse(value);
  const access = { call, grantOf: (number: number) => grantOf(member.openHome, number) };
  return createGateway(access, wanted, { home, lock: { passphrase } }).finally(() => member.changed('delegates'));
}
