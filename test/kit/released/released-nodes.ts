/** Founds and runs a network of nodes by commands. */
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { type CliMember, jsonCli, memberAt } from '../commands/cli-member.ts';
import { type Run, vouchsafe } from '../commands/command-line.ts';
import { makeOpeningCheap } from '../runner/cheap-passphrase.ts';

export interface Company {
  readonly home: string;
  readonly program: Run;
}

const patiently = { timeout: 600_000, interval: 2000 };

export const cli = ({ home, program }: Company, ...args: string[]) => jsonCli(program)(...args, '--home', home);

export async function approve(id: string, ...companies: Company[]): Promise<void> {
  for (const company of companies) {
    await expect.poll(() => cli(company, 'authorities', 'approve'), patiently).toContainEqual(expect.objectContaining({ id }));
    await cli(company, 'authorities', 'approve', id);
  }
}

/** Proposes a plan, lets the others approve it, and waits for its end. */
export async function agree(command: string[], proposer: Company, ...others: Company[]): Promise<void> {
  const { id } = await cli(proposer, ...command, '--no-wait');
  await approve(id, ...others);
  await cli(proposer, ...command);
}

/** Waits until the observer sees working nodes of these releases. */
export async function expectWorking(observer: Company, ...releases: string[]): Promise<void> {
  const companies = releases.map((each) => ({ state: 'working', release: each, missingCopies: 0 }));
  await expect.poll(() => cli(observer, 'node', 'status'), patiently).toMatchObject({ companies });
}

/** Two companies pay the member. */
export async function pay(member: CliMember, proposer: Company, approver: Company, coins: number): Promise<void> {
  const payee = async () => (await member.cli('identity', 'show')).pseudonyms[0];
  const before = await payee();
  const payment = ['network', 'fund', before.address, `${coins}`];
  expect((await vouchsafe([...payment, '--home', proposer.home], proposer.program)).errors).toContain('AUTHORITIES_WAITING');
  await cli(approver, ...payment);
  await expect.poll(async () => Number((await payee()).coins), patiently).toBeCloseTo(Number(before.coins) + coins);
}

/** Admits a member with 20 coins, whose home lies beside that of the first company. */
export async function admitAtNodes(companies: readonly [Company, ...Company[]], name: string, program: Run): Promise<CliMember> {
  const [first] = companies;
  const member = memberAt(join(dirname(first.home), name), program);
  const { applicationId } = await member.cli('join', '--network', join(first.home, 'network.json'), '--name', name);
  await makeOpeningCheap(member.home, program.passphrase ?? '');
  for (const company of companies)
    await jsonCli(company.program)('member', 'approve', applicationId, '--coins', '20', '--network-home', company.home);
  await member.cli('identity', 'enrol', '--count', '1');
  return member;
}
