/**
 * Members trade on a network of two nodes while one of them moves. Alder pins its own certificate, and Birch stands behind nginx.
 * Every step needs both companies. The tests build on each other.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { ownNodeCard } from '../../../core/network/company/node-folder.ts';
import { waitForPlan } from '../../../core/network/node/plans.ts';
import type { NodeCard } from '../../../core/network/rules/nodes/card.ts';
import { probeCertificate } from '../../../core/platform/http/certificates/certificate-probe.ts';
import { networkIn } from '../../../core/platform/network-file/renewal.ts';
import { freePorts } from '../../../core/platform/system/free-ports.ts';
import { openOwnAuthority } from '../../../core/program/operator/operator.ts';
import { type CliMember, draft, jsonCli } from '../../kit/commands/cli-member.ts';
import { type Run, vouchsafe } from '../../kit/commands/command-line.ts';
import { startNginx } from '../../kit/nodes/nginx.ts';
import { nodePassphrase, startTestNode, type TestNode } from '../../kit/nodes/nodes.ts';
import { admitAtNodes } from '../../kit/released/released-nodes.ts';
import { trustCertificate } from '../../kit/services/certificate.ts';

trustCertificate();

const patience = { timeout: 120_000, interval: 1000 };
const folder = mkdtempSync(join(tmpdir(), 'moving-'));
const current: Run = { passphrase: nodePassphrase };
const cli = ({ home }: TestNode, ...args: string[]) => jsonCli(current)(...args, '--home', home);
let nginx: Awaited<ReturnType<typeof startNginx>>;
let alder: TestNode;
let birch: TestNode;
let rita: CliMember;
let nina: CliMember;

beforeAll(async () => {
  const host = '127.0.0.1';
  const [port, nodePort] = (await freePorts(2)) as [number, number];
  nginx = await startNginx(join(folder, 'nginx'), port, nodePort);
  birch = await startTestNode(folder, 'Birch', { host: 'localhost', port, reverseProxy: host, listen: { host, port: nodePort } });
  alder = await startTestNode(folder, 'Alder');
  await approve((await cli(alder, 'node', 'found', birch.address, '--no-wait')).id);
  await cli(alder, 'node', 'found', birch.address);
  const companies = [
    { home: alder.home, program: current },
    { home: birch.home, program: current },
  ] as const;
  rita = await admitAtNodes(companies, 'Rita', current);
  nina = await admitAtNodes(companies, 'Nina', current);
});

afterAll(async () => {
  await Promise.all([alder, birch, nginx].map((running) => running?.stop()));
  rmSync(folder, { recursive: true, force: true });
});

async function approve(id: string): Promise<void> {
  await vi.waitFor(() => cli(birch, 'authorities', 'approve', id), patience);
}

async function offer(owner: CliMember, buyer: CliMember): Promise<string> {
  const { datasetId } = await draft(owner);
  const request = ['--column', 'Temperature', '--unit', 'Cel', '--between', '0', '40', '--price', '1', '--check-on-delivery'];
  await owner.cli('dataset', 'publish', datasetId, '--no-proofs');
  const { requestId } = await buyer.cli('request', 'publish', ...request);
  return (await owner.cli('offer', 'make', requestId, datasetId, '--columns', '2')).offerId;
}

async function buy(buyer: CliMember, offerId: string): Promise<void> {
  await buyer.cli('purchase', 'accept', offerId);
  expect(await buyer.cli('purchase', 'confirm', offerId)).toMatchObject({ outcome: 'paid' });
}

async function moveAlder(...flags: string[]): Promise<void> {
  const { id } = await cli(alder, 'node', 'move', '--host', '127.0.0.1', ...flags, '--no-wait');
  await approve(id);
  for (const { home, lock } of [alder, birch]) await waitForPlan(await openOwnAuthority(home, lock), id);
}

async function expectFollowed(member: CliMember, former: NodeCard): Promise<void> {
  expect(await probeCertificate(former.authority)).not.toBe('trusted');
  const followed = async () => {
    await member.cli('status');
    return (await networkIn(member.home)).network.authorities?.members[0];
  };
  await expect.poll(followed, patience).toEqual((await ownNodeCard(alder.home)).authority);
}

test('nginx passes on the largest chunk of an upload, and the reason for refusing it', async () => {
  const headers = { 'content-type': 'application/offset+octet-stream' };
  const response = await fetch(`${birch.card.url}/v1/uploads/1`, { method: 'PATCH', headers, body: new Uint8Array(8 << 20) });
  expect(await response.text()).toContain('REQUEST_UNSIGNED');
});

test('a trade passes through nginx', async () => buy(nina, await offer(rita, nina)));

test('the founder loses its address and moves, and a member buys an earlier offer', async () => {
  const offerId = await offer(nina, rita);
  const [port, validatorPort] = await freePorts(2);
  // Without a new certificate, the old address would keep working.
  await moveAlder('--port', `${port}`, '--validator-port', `${validatorPort}`, '--new-certificate');
  for (const member of [nina, rita]) await expectFollowed(member, alder.card);
  await buy(rita, offerId);
});

test('the founder replaces its certificate, and the members follow', async () => {
  const former = await ownNodeCard(alder.home);
  const refused = await vouchsafe(['network', 'certificates', 'renew', '--home', alder.home], current);
  expect(refused.errors).toContain('--new-certificate');
  await moveAlder('--new-certificate');
  for (const member of [nina, rita]) await expectFollowed(member, former);
});
