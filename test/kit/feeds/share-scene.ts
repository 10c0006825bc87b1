/** A small network with its own ledger, which takes no fees. Its members type commands, and can leave `vouchsafe run` going. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type InvitedShare, invitationText, readInvitation } from '../../../core/features/listings/rules/invitation.ts';
import { ChainProvider } from '../../../core/platform/chain/connection/ethers-provider.ts';
import { entityRoles } from '../../../core/platform/rules/chain/chain-reader.ts';
import { createMemberHome } from '../../../core/program/home/home-opening.ts';
import { startService } from '../../../core/program/launch/service-home.ts';
import { openNetworkOperator } from '../../../core/program/operator/operator.ts';
import { type CliMember, memberAt } from '../commands/cli-member.ts';
import { type Service, serve, vouchsafe } from '../commands/command-line.ts';
import { createCertifiedNetwork } from '../ledger/certified-network.ts';
import { nameMember } from '../networks/names.ts';
import { cheapCost } from '../runner/cheap-passphrase.ts';

export const lock = { passphrase: 'a passphrase of a test', cost: cheapCost };
export type ShareScene = Awaited<ReturnType<typeof startShareScene>>;
export type Person = ReturnType<ShareScene['personAt']>;

export async function startShareScene() {
  const folder = mkdtempSync(join(tmpdir(), 'shares-'));
  const at = (...names: string[]) => join(folder, ...names);
  const plan = { home: at('network'), lock, name: 'Share network', proxies: 3, threshold: 2 };
  const failures: unknown[] = [];
  const onFailure = (error: unknown) => void failures.push(error);
  const { network, folders, validator, nodes } = await createCertifiedNetwork(plan, onFailure);
  const start = (home: string): Promise<Service> => startService(home, lock, () => undefined, onFailure);
  const services = await Promise.all([folders.pkg, ...folders.proxies].map(start));
  const networkFile = readFileSync(at('network', 'network.json'), 'utf8');
  const running = new Map<string, Service>();

  const withOperator = async <Result>(work: (operator: Awaited<ReturnType<typeof openNetworkOperator>>) => Promise<Result>) => {
    const operator = await openNetworkOperator(plan.home, network, lock);
    return work(operator).finally(() => operator.close());
  };
  const personAt = (name: string, passphrase = lock.passphrase) => {
    const { home, cli } = memberAt(at(name), { passphrase });
    const run = (...args: string[]) => vouchsafe([...args, '--home', home], { passphrase });
    return {
      home,
      cli,
      run,
      /** Returns the JSON of a command that may fail. */
      tries: async (...args: string[]) => JSON.parse((await run(...args, '--json')).output),
      share: async (id: string) => (await cli('share', 'list')).find(({ shareId }: { shareId: string }) => shareId === id),
      async start(...options: string[]) {
        running.set(name, await serve(['run', '--home', home, ...options], 1, { passphrase }));
      },
      async stop() {
        await running.get(name)?.stop();
        running.delete(name);
      },
    };
  };
  return {
    at,
    networkFile,
    withOperator,
    personAt,
    /** Lists the sender, the contract and the method of each transaction, as every member can see them. */
    async transactions(): Promise<string[]> {
      const provider = new ChainProvider([validator.rpcUrl], network.chain.chainId);
      const all = [];
      try {
        const newest = await provider.getBlockNumber();
        for (let height = 1; height <= newest; height++)
          all.push(...((await provider.getBlock(height, true))?.prefetchedTransactions ?? []));
      } finally {
        provider.destroy();
      }
      return all.map(({ from, to, data }) => `${from} ${to} ${data.slice(0, 10)}`);
    },
    stopStorageNodes: () => Promise.all(services.splice(1).map((service) => service.stop())),
    async whileAuthorityIsDown(work: () => Promise<void>) {
      await services[0]?.stop();
      await work();
      services[0] = await start(folders.pkg);
    },
    /** Makes a new home from the recovery phrase of `member`. Its history is not restored yet. */
    async withPhraseOf(member: CliMember, name: string) {
      const { phrase } = await member.cli('identity', 'phrase');
      await (await createMemberHome({ home: at(name), lock, networkFile, phrase })).openHome.close();
      return personAt(name);
    },
    /** Admits a member with both roles and two pseudonyms. The first has the coins and the confirmed name. */
    async member(name: string, confirmedName?: string, coins = 20n) {
      const { openHome } = await createMemberHome({ home: at(name), lock, networkFile });
      const { applicationId } = await openHome.membership.apply({
        name,
        contact: name,
        roles: entityRoles.owner | entityRoles.consumer,
      });
      await withOperator(async (operator) => {
        await operator.decide(applicationId, 'approve', '');
        if (coins > 0n) await operator.fund(openHome.keysOf(0).account.address, coins * 10n ** 18n);
      });
      await openHome.membership.enrol(2);
      if (confirmedName !== undefined) await nameMember({ withOperator }, openHome, confirmedName);
      await openHome.close();
      return personAt(name);
    },
    async end() {
      await Promise.all([...running.values()].map((service) => service.stop()));
      for (const service of [...services, ...nodes, validator]) await service.stop();
      rmSync(folder, { recursive: true, force: true });
      if (failures.length > 0) throw failures[0];
    },
  };
}

export const shareIn = (file: string): InvitedShare => readInvitation(readFileSync(file, 'utf8')).share;

/** Writes a changed copy of an invitation, and returns its path. */
export function edited(file: string, change: Partial<InvitedShare>): string {
  const { share, network } = readInvitation(readFileSync(file, 'utf8'));
  writeFileSync(`${file}.edited`, invitationText({ ...share, ...change }, network));
  return `${file}.edited`;
}
