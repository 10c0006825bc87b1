/** Runs an OPC UA server of asyncua on loopback. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { KeyPair } from '../../../core/features/sources/connectors/source-kind.ts';
import { pythonWith } from '../runner/python.ts';

export interface AsyncuaOptions {
  readonly port: number;
  readonly certificate: KeyPair;
  /** The user `anna` has the password `secret`. This certificate, in PEM, stands for another user. */
  readonly userCertificate: string;
  /** The press counts once a minute from `firstMs`, and every `stepMs` from `fastMs`. Its history has all counts. */
  readonly firstMs: number;
  readonly fastMs: number;
  readonly stepMs: number;
  /** These namespaces come before the plant's. */
  readonly otherNamespaces: readonly string[];
  /** The oven's variables and their values. Their nodes are numbered from 9000. */
  readonly oven?: Readonly<Record<string, number>>;
  /** The largest queue that the server grants. */
  readonly queue?: number;
}

export const pressId = (name: 'Count' | 'Target') => `nsu=urn:test:plant;s=${name}`;

const script = `
import asyncio, itertools, json, ssl, sys, time
from datetime import datetime, timedelta, timezone
from asyncua import Server, ua
from asyncua.crypto.permission_rules import User, UserRole
given = json.load(sys.stdin)

class Users:
    def get_user(self, iserver, username=None, password=None, certificate=None):
        by_certificate = username is None and certificate == ssl.PEM_cert_to_DER_cert(given["userCertificate"])
        return User(role=UserRole.User) if by_certificate or (username, password) == ("anna", "secret") else None

def reading(count, ms):
    at = datetime(1970, 1, 1, tzinfo=timezone.utc) + timedelta(milliseconds=ms)
    return ua.DataValue(ua.Variant(count, ua.VariantType.Int64), SourceTimestamp=at)

async def main():
    server = Server(user_manager=Users())
    await server.init()
    server.set_endpoint(f"opc.tcp://127.0.0.1:{given['port']}")
    server.set_security_policy([ua.SecurityPolicyType.Basic256Sha256_SignAndEncrypt])
    server.set_identity_tokens([ua.UserNameIdentityToken, ua.X509IdentityToken])
    await server.load_certificate(given["certificate"]["certificate"].encode(), "pem")
    await server.load_private_key(given["certificate"]["key"].encode(), None, "pem")
    for uri in [*given["otherNamespaces"], "urn:test:plant"]:
        index = await server.register_namespace(uri)
    server.iserver.max_monitored_item_queue_size = given.get("queue", 10000)
    oven = await server.nodes.objects.add_object(index, "Oven")
    for number, (name, value) in enumerate(given.get("oven", {}).items(), 9000):
        await oven.add_variable(ua.NodeId(number, index), f"{index}:{name}", value)
    press = await server.nodes.objects.add_object(index, "Press")
    count = await press.add_variable(ua.NodeId("Count", index), f"{index}:Count", 0, ua.VariantType.Int64)
    target = await press.add_variable(ua.NodeId("Target", index), f"{index}:Target", 21.3, ua.VariantType.Float)
    unit = ua.EUInformation(UnitId=4408652, DisplayName=ua.LocalizedText("°C"))
    await target.add_property(ua.NodeId("Unit", index), "0:EngineeringUnits", unit)
    await count.set_attr_bit(ua.AttributeIds.UserAccessLevel, ua.AccessLevel.HistoryRead)
    history = server.iserver.history_manager.storage
    history.max_history_data_response_size = 50
    await history.new_historized_node(count.nodeid, None)
    times = itertools.chain(range(given["firstMs"], given["fastMs"], 60000), itertools.count(given["fastMs"], given["stepMs"]))
    is_started = False
    for number, ms in enumerate(times):
        if ms / 1000 > time.time():
            if not is_started:
                await server.start()
                print("ready", flush=True)
                is_started = True
            await asyncio.sleep(ms / 1000 - time.time())
        await history.save_node_value(count.nodeid, reading(number, ms))
        await count.write_value(reading(number, ms))

asyncio.run(main())
`;

export async function startAsyncua(options: AsyncuaOptions) {
  const child = spawn(await pythonWith('asyncua'), ['-c', script]);
  let errors = '';
  child.stderr.on('data', (text) => {
    errors += text;
  });
  child.stdin.end(JSON.stringify(options));
  const closed = once(child, 'close');
  await Promise.race([once(child.stdout, 'data'), closed.then(() => Promise.reject(new Error(`asyncua did not start: ${errors}`)))]);
  return {
    signal: (name: 'SIGSTOP' | 'SIGCONT') => child.kill(name),
    async kill() {
      child.kill('SIGKILL');
      await closed;
    },
  };
}
