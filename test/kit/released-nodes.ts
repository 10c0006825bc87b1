/** Admits members to a network of nodes. Each company and each member may use another release of the program. */
import { dirname, join } from 'node:path';
import { makeOpeningCheap } from './cheap-passphrase.ts';
import type { Run } from './command-line.ts';
import { type Member, memberAt, typist } from './typing-member.ts';

export interface Company {
  readonly home: string;
  readonly program: Run;
}

/** Admits a member with 20 coins, whose home lies beside that of the first company. */
export async function admitAtNodes(companies: readonly [Company, ...Company[]], name: string, program: Run): Promise<Member> {
  const [first] = companies;
  const member = memberAt(join(dirname(first.home), name), program);
  const { applicationId } = await member.types('join', '--network', join(first.home, 'network.json'), '--name', name);
  await makeOpeningCheap(member.home, program.passphrase ?? '');
  for (const company of companies)
    await typist(company.program)('pkg', 'approve', applicationId, '--coins', '20', '--network-home', company.home);
  await member.types('identity', 'enrol', '--count', '1');
  return member;
}
