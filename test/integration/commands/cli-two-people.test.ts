/**
 * Two people trade a file using only the command line. They start with just the network file, and download circuits and proving keys
 * from the proxies. During the trade, the test corrupts the stored data of two proxies and restarts all services.
 */
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type Service, serve, vouchsafe, vouchsafeProcess } from '../../kit/commands/command-line.ts';

/** The number of services: twelve validators, the PKG and four proxies. */
const SERVICES = 17;
/** These commands start a prover or threads, which must not keep their process alive. All others run in the test's process. */
const IN_OWN_PROCESS = /^(?:dataset publish|purchase accept) /;

describe('two people with two homes', () => {
  let folder: string;
  let services: Service | undefined;
  const at = (...names: string[]) => join(folder, ...names);

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'two-people-'));
  });
  afterEach(async () => {
    await services?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  /** Simulates a person's computer, with its own cache and passphrase. An environment variable names the cache, so people take turns. */
  function person(name: string, passphrase: string) {
    const run = (command: string, phrase?: string) => {
      vi.stubEnv('XDG_CACHE_HOME', at(`${name}-cache`));
      const execute = IN_OWN_PROCESS.test(command) ? vouchsafeProcess : vouchsafe;
      const secrets = phrase === undefined ? { passphrase } : { passphrase, phrase };
      return execute([...command.split(' '), '--home', at(name)], secrets).finally(() => vi.unstubAllEnvs());
    };
    return {
      run,
      /** Runs a command that must succeed, and returns its standard output. */
      async does(command: string, warnings = /^$/): Promise<string> {
        const { code, output, errors } = await run(command);
        expect(errors, command).toMatch(warnings);
        expect(code, command).toBe(0);
        return output;
      },
      /** Runs a command that must be refused with the error code `error`. */
      async isRefused(command: string, error: string): Promise<string> {
        const { code, errors } = await run(command);
        expect(errors, command).toContain(`\n${error}\n`);
        expect(code, command).toBe(1);
        return errors;
      },
    };
  }

  test('trade a file on the command line despite corrupt data on two proxies and a restart', async () => {
    const operator = { passphrase: 'the operator of the network' };
    const network = async (command: string): Promise<string> => {
      const { code, output, errors } = await vouchsafe(command.split(' '), operator);
      expect(code, `${command}: ${errors}`).toBe(0);
      return output;
    };
    const startServices = () => serve(['network', 'start', '--home', at('network')], SERVICES, operator);
    await network(`network create --home ${at('network')} --host 127.0.0.1 --open --first-port 0`);
    services = await startServices();
    mkdirSync(at('elsewhere'));
    cpSync(at('network', 'network.json'), at('elsewhere', 'network.json'));
    const sample = readFileSync(new URL('../../../resources/sample/machine-temperature.csv', import.meta.url), 'utf8');
    const lines = sample.split('\n').slice(0, 301);
    const data = lines.map((line, index) => `${line},${index === 0 ? 'CO2 (ppm)' : 2100 + index}`).join('\n');
    writeFileSync(at('data.csv'), data);

    const ada = person('ada', 'a passphrase of Ada');
    const carl = person('carl', 'a passphrase of Carl');
    const file = `--network ${at('elsewhere', 'network.json')}`;
    expect(await ada.does(`join ${file} --name Ada --roles owner`)).toMatch(/Write these 24 words down/);
    await carl.does(`join ${file} --name Carl --roles buyer`);
    const rita = person('rita', 'a passphrase of Rita');
    await rita.does(`join ${file} --name Rita`);
    await carl.isRefused('identity enrol', 'PKG_NOT_APPROVED');
    const applications = await network(`member list --network-home ${at('network')}`);
    const decide = async (step: string, name: string, state: string) => {
      const id = new RegExp(`^(0x[0-9a-f]{32})  pending .*${name}`, 'm').exec(applications)?.[1];
      expect(await network(`member ${step} ${step === 'refuse' ? id?.slice(0, 10) : id} --network-home ${at('network')}`)).toBe(
        `${id} is ${state}\n`,
      );
    };
    for (const name of ['Ada', 'Carl']) await decide('approve', name, 'approved');
    await decide('refuse', 'Rita', 'refused');
    const addresses: string[] = [];
    for (const someone of [ada, carl]) {
      const address = /pseudonym 0 {2}(0x[0-9a-f]{40})/.exec(await someone.does('identity enrol --count 1'))?.[1] as string;
      await network(`network fund ${address} 20 --home ${at('network')}`);
      addresses.push(address);
    }

    const published = await carl.does(
      'request publish --column value --between 0 110 --min-rows 300 --price 5 --mean 50 100 --pseudonym 0 ' +
        '--time-from 2013-12-01T00:00:00Z --time-to 2014-01-01T00:00:00Z --min-days 1',
    );
    const requirement = /^request (0x[0-9a-f]{64})$/m.exec(published)?.[1] as string;
    expect(await carl.does(`request continue ${requirement.slice(0, 8)}`)).toMatch(/^Open since block \d+\./m);
    expect(await carl.does('request list')).toMatch(new RegExp(`^${requirement}  published  value: .*the mean at least 50.*; time: .*\n$`));
    const seen = await ada.does('request browse');
    expect(seen).toContain('value');
    expect(seen).toMatch(new RegExp(`^${requirement}  5 coins, until `));
    await carl.does('request check --column value --max-flat 60', /^This request has quality tests, but no minimum of rows\./m);
    await ada.isRefused('request publish --column value --between 0 110 --price 5', 'IDENTITY_NOT_LIVE');

    const imported = await ada.does(`dataset import ${at('data.csv')} --for ${requirement} --pseudonym 0`);
    const dataset = /^dataset (0x[0-9a-f]{64})$/m.exec(imported)?.[1] as string;
    expect(await ada.does(`dataset publish ${dataset} --proofs`)).toContain('Every reading is proved');
    const checked = await ada.does(`offer check ${requirement.slice(0, 8)} ${dataset.slice(2, 8)}`);
    expect(checked).toContain('The data meets the request.');
    const made = await ada.does(`offer make ${requirement} ${dataset} --whole`);
    const offer = /^offer (\d+)$/m.exec(made)?.[1] as string;
    expect(made).toContain('Verified by the contract.');
    await ada.isRefused(`offer expire ${offer}`, 'OFFER_TOO_EARLY');
    expect(await ada.does(`offer revoke ${offer}`)).toMatch(/^revoke: final in block \d+\n$/);
    expect(await ada.does(`offer make ${requirement} ${dataset} --whole`)).toContain(`offer ${offer}\n`);
    // Neither person has access to the operator's cache, so these proving keys came from the proxies.
    for (const name of ['ada', 'carl']) expect(readdirSync(at(`${name}-cache`, 'vouchsafe', 'artifacts')).length).toBeGreaterThan(0);

    await services.stop();
    changeHeader(at('network', 'proxy-1'));
    changeCiphertext(at('network', 'proxy-2'));
    await carl.isRefused(`purchase fetch ${offer}`, 'CHAIN_UNREACHABLE');
    services = await startServices();

    expect(await carl.does(`request offers ${requirement}`)).toContain(`${offer}  open, 300 rows stated by ${addresses[0]}`);
    expect(await carl.does(`purchase fetch ${offer}`)).toContain(`vouchsafe purchase accept ${offer} --home ${at('carl')}`);
    expect(await carl.does('identity show')).toMatch(new RegExp(`${addresses[1]} {2}(20|19\\.9\\d*) coins`));
    await carl.isRefused(`purchase save ${offer} ${at('received.csv')}`, 'PURCHASE_NOT_RECEIVED');

    expect(await carl.does(`purchase accept ${offer}`)).toContain(`vouchsafe purchase confirm ${offer}`);
    expect(await ada.does(`offer continue ${offer}`)).toContain('Sold.');
    await carl.isRefused(`purchase refund ${offer}`, 'OFFER_TOO_EARLY');
    expect(await carl.does(`purchase receive ${offer}`)).toContain(`vouchsafe purchase confirm ${offer}`);
    expect(await carl.does(`purchase confirm ${offer}`)).toContain('The trade is over: paid.');
    await carl.does(`purchase save ${offer} ${at('received.csv')}`);
    const lastCells = (text: string) => text.match(/\d+$/gm);
    expect(lastCells(readFileSync(at('received.csv'), 'utf8'))).toEqual(lastCells(data));
    await carl.isRefused(`purchase save ${offer} ${at('received.csv')}`, 'FILE_EXISTS');

    const claimed = await ada.does(`offer claim ${offer}`);
    expect(await ada.does('offer list')).toContain(`${offer}  paid  dataset ${dataset}  from "data.csv"\n  Paid.`);
    expect(await carl.does('purchase list')).toContain(`${offer}  ended  dataset ${dataset}\n`);
    expect(await ada.does(`identity withdraw --to ${addresses[0]}`)).toContain('5.5 coins paid');
    expect(await ada.does(`identity withdraw --to ${addresses[0]}`)).toContain('There are no coins to withdraw');
    const activity = await carl.does(`activity ${offer}`);
    for (const event of ['Published', 'DataRecorded', 'Offered', 'Bought', 'Ended']) expect(activity).toContain(event);
    expect(claimed).toBe(`claim: final in block ${/(\d+) {2}Ended .*\nnow: paid/.exec(activity)?.[1]}\n`);

    expect(await carl.does(`request offers ${requirement}`)).not.toMatch(/withdraw/i);

    // To a proof, 2,400 ppm is 0.0024, which lies between 0 and 1000.
    const plain = /^request (\S+)$/m.exec(await carl.does('request publish --column CO2 --between 0 1000 --price 1'))?.[1];
    const doubted = await ada.run(`offer make ${plain} ${dataset}`);
    expect(doubted.output).toContain('DOUBT  CO2: the greatest value at most 1000 (1000000000 ppm); found: 2400 ppm');
    expect(doubted.code).toBe(1);
    expect(await ada.does(`offer make ${plain} ${dataset} --accept-units`)).toContain('Verified by the contract.');

    const settlement = `network settlement --home ${at('network')}`;
    const [, month, debtor] = /^(\d{4}-\d\d)[\s\S]*(0x[0-9a-f]{32}) +5 +0 +0 +-5 +0 +-5 +Carl$/m.exec(await network(settlement)) ?? [];
    expect(await network(`${settlement} --month ${month} --paid ${debtor} --note R17`)).toMatch(/-5 +-5 +0 +Carl \(R17\)/);

    const [{ offerId: inDoubt }] = JSON.parse(await carl.does(`request offers ${plain} --json`));
    await carl.isRefused(`purchase accept ${inDoubt}`, 'PURCHASE_UNITS_IN_DOUBT');
    expect(await carl.does(`purchase accept ${inDoubt} --accept-units`)).toContain('Received and checked');
    await carl.does(`purchase confirm ${inDoubt}`);

    // The recovery phrase alone restores the pseudonym on another computer. Enrolling the pseudonym again changes nothing.
    const command = (await ada.does('identity phrase')).trim();
    const again = person('ada-again', 'another passphrase of Ada');
    expect((await again.run(`join ${file} --name Ada --roles owner`, command)).output).toContain('is approved');
    expect(await again.does('identity enrol --count 1')).toContain(addresses[0] as string);
    await decide('revoke', 'Carl', 'revoked');
    const member = (command: string) => network(`member ${command} --network-home ${at('network')}`);
    expect(JSON.parse(await member('free-storage --json'))).toMatchObject({ pseudonyms: 1, waiting: 0 });
    expect(await member('usage')).toMatch(/ 1 MB .* Ada.*\n.* 0 MB .* revoked, freed +Carl/);
  });

  /** Flips one bit of the header that a proxy stores. */
  function changeHeader(home: string): void {
    const database = new DatabaseSync(join(home, 'proxy.sqlite'));
    const [row] = database.prepare('SELECT header FROM header').all() as { header: Uint8Array }[];
    const header = Uint8Array.from(row?.header ?? []);
    header[header.length - 1] = (header.at(-1) ?? 0) ^ 1;
    database.prepare('UPDATE header SET header = ?').run(header);
    database.close();
  }

  /** Flips one bit of the ciphertext that a proxy stores. */
  function changeCiphertext(home: string): void {
    const [name] = readdirSync(join(home, 'ciphertexts')).filter((entry) => /^[0-9a-f]{64}$/.test(entry));
    const path = join(home, 'ciphertexts', name as string);
    const bytes = readFileSync(path);
    bytes[bytes.length >> 1] = (bytes[bytes.length >> 1] ?? 0) ^ 1;
    writeFileSync(path, bytes);
  }
});
