/** Tests how a member connects to a machine and stores its login, with a real broker and the sources' real processes. */
import { createPrivateKey, generateKeyPairSync, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { describeServerCertificate } from '../../../../../core/features/sources/connectors/machine-errors.ts';
import { faultOf } from '../../../../../core/features/sources/connectors/source-fault.ts';
import { mergeAccess } from '../../../../../core/features/sources/machine-access.ts';
import { certificate, writeCertificate } from '../../../../kit/services/certificate.ts';
import { startBroker } from '../../../../kit/sources/broker.ts';
import { type SourceScene, sourceScene } from '../../../../kit/sources/source-scene.ts';

const login = { user: 'anna', password: 'planted password' };
const { fingerprint } = describeServerCertificate(certificate);
let scene: SourceScene;
beforeAll(async () => {
  scene = await sourceScene();
});
afterAll(() => scene.close());

test("a source reuses a connection's login only after the connection test passes, and only for the same address", async () => {
  const key = readFileSync(writeCertificate(scene.home).privateKey);
  const broker = await startBroker({ login, tls: { cert: certificate, key } });
  onTestFinished(() => broker.close());
  const first = await scene.call('source.connect', { to: { url: `${broker.url}/plant/#` }, access: login });
  expect([first.failure?.step, first.toConfirm?.fingerprint, broker.packets]).toEqual(['certificate', fingerprint, []]);
  const add = (connectionId: string, url = first.address) => scene.call('source.add', { name: 'plant', url, connectionId });
  await expect(add(first.connectionId)).rejects.toMatchObject({ code: 'MACHINE_CERTIFICATE_REFUSED' });

  const second = await scene.call('source.connect', { to: { connectionId: first.connectionId }, access: { fingerprint } });
  expect(second).toMatchObject({ failure: null, isEncrypted: true });
  await expect(add(first.connectionId)).rejects.toMatchObject({ code: 'CONNECTION_ENDED' });
  await expect(add(second.connectionId, `${broker.url}/other`)).rejects.toMatchObject({ code: 'SOURCE_ADDRESS_INVALID' });
  const subscribed = broker.subscribed();
  const added = await add(second.connectionId);
  expect(added.machine).toMatchObject({ user: 'anna', hasPassword: true, fingerprint, picks: [] });
  expect(JSON.stringify([first, second, added])).not.toContain(login.password);

  await scene.call('source.disconnect', {});
  await expect(scene.call('source.watch', { connectionId: second.connectionId, ids: [] })).rejects.toThrow('has ended');
  await subscribed;
  await broker.publish('plant/oven', '21.5');
  await scene.until(async () => (await scene.call('source.get', { name: 'plant' })).readings === 1);
  await scene.call('source.remove', { name: 'plant' });
}, 120_000);

test("browsing a broker that accepts only the source's client id leaves the messages to the source", async () => {
  const broker = await startBroker({ onlyClientId: 'only' });
  onTestFinished(() => broker.close());
  const name = 'cloud';
  await Promise.all([broker.subscribed(), scene.call('source.add', { name, url: `${broker.url}/#`, access: { clientId: 'only' } })]);
  const { connectionId, failure } = await scene.call('source.connect', { to: { source: name }, access: {} });
  expect(failure).toBeNull();
  for (const topic of ['oven', 'press']) await broker.publish(topic, JSON.stringify({ heat: 70, time: 1700000000 }));
  await expect.poll(async () => (await scene.call('source.browse', { connectionId, parent: null })).total).toBe(2);

  await scene.call('source.disconnect', { connectionId });
  await scene.restart();
  await expect.poll(async () => (await scene.call('source.get', { name })).readings).toBe(2);
  await scene.call('source.remove', { name });
}, 120_000);

test.each([
  [{ url: 'opc.tcp://127.0.0.1:1' }, /No value/],
  [{ url: 'opc.tcp://127.0.0.1:1', picks: ['i=1'], timeField: 'at' }, /sends the time/],
  [{ url: 'opc.tcp://127.0.0.1:1', picks: ['i=1'], historyFromMs: 8e15 }, /future/],
  [{ url: 'mqtt://127.0.0.1:1', historyFromMs: 1 }, /no history/],
  [{ url: 'mqtt://127.0.0.1:1', preset: 'plc' }, /does not apply/],
  [{ url: 'mqtt://127.0.0.1:1', access: { password: 'x' } }, /needs a user/],
  [{ url: 'influx://127.0.0.1:0', access: login }, /applies only/],
])('refuses %j', async (choice, reason) => {
  await expect(scene.call('source.add', { name: 'other', ...choice })).rejects.toThrow(reason);
});

test('changing the user drops the stored password, and a certificate authority replaces a pinned fingerprint', async () => {
  const before = { ...login, fingerprint };
  expect(await mergeAccess('mqtt', before, { user: 'anna' })).toEqual(before);
  expect(await mergeAccess('mqtt', before, { user: 'ben' })).toEqual({ user: 'ben', fingerprint });
  expect(await mergeAccess('mqtt', before, { password: '' })).toEqual({ user: 'anna', fingerprint });
  const authority = writeCertificate(scene.home).certificate;
  expect(await mergeAccess('mqtt', before, { authority })).toEqual({ ...login, authority: certificate });
});

test("reads a user's certificate in DER, and refuses files that do not fit", async () => {
  const files = writeCertificate(scene.home);
  const file = (name: string, content: string | Uint8Array) => {
    writeFileSync(join(scene.home, name), content);
    return join(scene.home, name);
  };
  const key = readFileSync(files.privateKey, 'utf8');
  const identity = { certificate: file('user.der', new X509Certificate(certificate).raw), key: files.privateKey };
  expect(await mergeAccess('opcua', login, { identity })).toEqual({ identity: { certificate, key } });
  const pem = { type: 'pkcs8', format: 'pem' } as const;
  for (const [wrong, reason] of [
    [{ key: file('other.pem', generateKeyPairSync('ed25519').privateKey.export(pem)) }, /does not belong/],
    [{ key: file('locked.pem', createPrivateKey(key).export({ ...pem, cipher: 'aes-128-cbc', passphrase: 'locked' })) }, /passphrase/],
    [{ certificate: files.privateKey }, /not a certificate/],
    [{ certificate: scene.home }, /EISDIR/],
    [{ key: join(scene.home, 'missing') }, /ENOENT/],
  ] as const)
    await expect(mergeAccess('mqtt', {}, { identity: { ...identity, ...wrong } })).rejects.toThrow(reason);
});

test("a library's error that quotes the password does not leave the source's process", () => {
  expect(faultOf(new Error(`bad ${login.password}`), login.password)).toEqual({ fault: 'Error' });
  expect(faultOf(new Error('bad packet'), login.password)).toEqual({ fault: 'Error: bad packet' });
});
