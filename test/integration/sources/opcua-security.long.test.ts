/** Tries every security policy against asyncua. Electron's BoringSSL lacks algorithms that Node has, so only a real connection tells. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, connect as connectSocket, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { connect } from '../../../core/features/sources/connectors/opcua/connection.ts';
import { explore } from '../../../core/features/sources/connectors/opcua/explorer.ts';
import { makeOwnCertificate } from '../../../core/features/sources/connectors/opcua/own-certificate.ts';
import type { MachineTarget } from '../../../core/features/sources/connectors/source-kind.ts';
import { pythonWith } from '../../kit/runner/python.ts';
import { freePort } from '../../kit/sources/opcua-server.ts';

/** Prints its authority's certificate. Then each line of input names the one policy to offer. */
const script = `
import asyncio, datetime, ipaddress, json, logging, sys
from asyncua import Server, ua
from asyncua.crypto.permission_rules import User, UserRole
from asyncua.crypto.security_policies import SECURITY_POLICY_TYPE_MAP
from asyncua.crypto.validator import CertificateValidator, CertificateValidatorOptions as Check
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization as form
from cryptography.hazmat.primitives.asymmetric import rsa
logging.disable()
port, identity = sys.argv[1], x509.load_pem_x509_certificate(sys.argv[2].encode()).public_bytes(form.Encoding.DER)
top, key = rsa.generate_private_key(65537, 2048), rsa.generate_private_key(65537, 2048)
def issue(name, key, extension):
    named, now = lambda text: x509.Name.from_rfc4514_string("CN=" + text), datetime.datetime.now(datetime.UTC)
    day = datetime.timedelta(1)
    draft = x509.CertificateBuilder(named("Plant"), named(name), key.public_key(), x509.random_serial_number(), now - day, now + day)
    return draft.add_extension(extension, False).sign(top, hashes.SHA256())
class Users:
    def get_user(self, iserver, username=None, password=None, certificate=None):
        if (username, password) == ("anna", "süß") or (username is None and certificate == identity): return User(role=UserRole.User)
        if username == "guest": return User(role=UserRole.Anonymous)
async def main():
    server = Server(user_manager=Users())
    await server.init()
    server.set_endpoint(f"opc.tcp://127.0.0.1:{port}")
    server.set_security_policy(list(ua.SecurityPolicyType))
    server.set_certificate_validator(CertificateValidator(Check.EXT_VALIDATION | Check.PEER_CLIENT))
    names = [x509.IPAddress(ipaddress.ip_address("127.0.0.1")), x509.UniformResourceIdentifier(server.get_application_uri())]
    server.iserver.certificate, server.iserver.private_key = issue("Press", key, x509.SubjectAlternativeName(names)), key
    press = await server.nodes.objects.add_object(await server.register_namespace("urn:press"), "Press")
    await press.add_variable(2, "Force", 21.3, ua.VariantType.Float)
    async with server:
        endpoints = server.iserver.endpoints
        print(json.dumps(issue("Plant", top, x509.BasicConstraints(True, None)).public_bytes(form.Encoding.PEM).decode()), flush=True)
        while line := (await asyncio.to_thread(sys.stdin.readline)).strip():
            policy, mode = SECURITY_POLICY_TYPE_MAP[ua.SecurityPolicyType[line]][:2]
            server.iserver.endpoints = [each for each in endpoints if (each.SecurityPolicyUri, each.SecurityMode) == (policy.URI, mode)]
            print(len(server.iserver.endpoints), flush=True)
asyncio.run(main())`;

const [own, identity, port] = await Promise.all([makeOwnCertificate(), makeOwnCertificate(), freePort()]);
const server = spawn(await pythonWith('asyncua'), ['-c', script, String(port), identity.certificate], {
  stdio: ['pipe', 'pipe', 'inherit'],
});
afterAll(() => void server.kill());
const lines = createInterface(server.stdout)[Symbol.asyncIterator]();
const authority: string = JSON.parse((await lines.next()).value ?? '');
const plant: MachineTarget = { address: `opc.tcp://127.0.0.1:${port}`, own, authority };
const anna = { ...plant, user: 'anna', password: 'süß' };

async function offerOnly(policy: string): Promise<void> {
  server.stdin.write(`${policy}\n`);
  expect((await lines.next()).value).toBe('1');
}

async function expectForce(target: MachineTarget, isEncrypted: boolean): Promise<void> {
  const explorer = await explore(target);
  onTestFinished(() => explorer.close());
  expect(explorer.isEncrypted).toBe(isEncrypted);
  expect((await explorer.browse(null, { search: 'force' })).items).toMatchObject([{ name: 'Press / Force', value: '21.3' }]);
}

/** Returns a relay to the server, which can stop passing bytes on without closing its sockets. */
async function relay(host = '127.0.0.1') {
  const sockets: Socket[] = [];
  const listener = createServer((socket) => {
    const onward = connectSocket(port, '127.0.0.1');
    for (const each of [socket, onward]) sockets.push(each.on('error', () => each.destroy()));
    socket.pipe(onward).pipe(socket);
  });
  await once(listener.listen(0, host), 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    listener.close();
  });
  return {
    address: `opc.tcp://${host}:${(listener.address() as AddressInfo).port}`,
    stall: () => sockets.map((socket) => socket.unpipe()),
  };
}

const current = ['Aes256Sha256RsaPss', 'Aes128Sha256RsaOaep', 'Basic256Sha256'];
const withdrawn = ['Basic256', 'Basic128Rsa15'];

describe('an OPC UA server that offers one policy', () => {
  it.each(current)('is read with %s, by password and by certificate', async (policy) => {
    await offerOnly(`${policy}_SignAndEncrypt`);
    for (const target of [anna, { ...plant, identity }]) await expectForce(target, true);
  });

  const weak = [...withdrawn.map((each) => `${each}_SignAndEncrypt`), ...[...current, ...withdrawn].map((each) => `${each}_Sign`)];
  it.each([...weak, 'NoSecurity'])('is read with %s only if the user allows it', async (policy) => {
    await offerOnly(policy);
    await expect(explore(anna)).rejects.toThrow('no connection with current encryption');
    for (const target of [anna, { ...plant, identity }]) await expectForce({ ...target, unencrypted: true }, policy.endsWith('Encrypt'));
  });
});

describe('an OPC UA server with current encryption', () => {
  it('refuses a wrong password, and a user who may not read', async () => {
    await offerOnly('Basic256Sha256_SignAndEncrypt');
    await expect(explore({ ...anna, password: 'wrong' })).rejects.toMatchObject({ code: 'MACHINE_LOGIN_REFUSED' });
    await expect(explore({ ...anna, user: 'guest' })).rejects.toMatchObject({ code: 'MACHINE_ACCESS_REFUSED' });
  });

  it("is trusted only through its own authority, and only under its certificate's name", async () => {
    await offerOnly('Basic256Sha256_SignAndEncrypt');
    for (const other of [{ authority: own.certificate }, { authority: 'text' }, { address: (await relay('localhost')).address }])
      await expect(explore({ ...anna, ...other })).rejects.toThrow('a certificate that you have not confirmed');
  });

  it('is reported as lost when it stalls, and as unreachable when it never answers', async () => {
    await offerOnly('Basic256Sha256_SignAndEncrypt');
    const { address, stall } = await relay();
    const silent = createServer((socket) => socket.resume());
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void silent.close());
    const connection = await connect({ ...anna, address });
    stall();
    const lost = new Promise((resolve) => connection.onLost(resolve));
    const unanswered = connect({ ...anna, address: `opc.tcp://127.0.0.1:${(silent.address() as AddressInfo).port}` });
    await expect(unanswered).rejects.toMatchObject({ code: 'MACHINE_UNREACHABLE' });
    expect(await lost).toMatchObject({ code: 'MACHINE_UNREACHABLE' });
    await connection.close();
  });
});
