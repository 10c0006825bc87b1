/** Wraps the product's dearest modules, so that all companies and members fit into one process. */
import { registerHooks } from 'node:module';
import { keccak256, SigningKey } from 'ethers';
import { loadKeccak256 } from '../../../../core/adapters/ledger/wasm-keccak.ts';
import { memoized } from './recent.ts';

/** Each has a stand-in of the same name in this folder. */
const replaced = [
  'adapters/chain/verified/local-call.ts',
  'adapters/ledger/ethereumjs-evm.ts',
  'adapters/ledger/json-rpc-server.ts',
  'adapters/proving/circuit-artifacts.ts',
  'adapters/validator/ticks.ts',
  'crypto/mcl-engine.ts',
  'crypto/request-key.ts',
  'services/authority/keeper/keeper-client.ts',
];

/** Call it before importing the product. Only a stand-in itself then gets the real module. */
export async function installStandIns(): Promise<void> {
  keccak256.register(await loadKeccak256());
  SigningKey.recoverPublicKey = memoized(SigningKey.recoverPublicKey);
  SigningKey.computePublicKey = memoized(SigningKey.computePublicKey);
  const urlOf = (path: string) => new URL(path, import.meta.url).href;
  const standIns = new Map(replaced.map((path) => [urlOf(`../../../../core/${path}`), urlOf(`./${path.split('/').at(-1)}`)]));
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      const url = standIns.get(resolved.url);
      return url === undefined || url === context.parentURL ? resolved : { ...resolved, url };
    },
  });
}
