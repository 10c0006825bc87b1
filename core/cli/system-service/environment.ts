/** Chooses the environment variables that a service takes over from the terminal in which it is installed. */
import { resolve } from 'node:path';

type Variables = Record<string, string>;

/** A proxy's address can hold a password, so only the service's private folder stores these. */
const proxyVariables = ['HTTPS_PROXY', 'NO_PROXY'];
const pathVariables = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE', 'XDG_CACHE_HOME'];
const publicVariables = [...pathVariables, 'VOUCHSAFE_FEE_LIMIT', 'VOUCHSAFE_BOOT_DATE'];

/** A variable that is not set keeps its `earlier` value, so installing again from another terminal loses nothing. An empty one removes it. */
export function serviceVariables(current: NodeJS.ProcessEnv, earlier: Variables): Variables {
  const variables: Variables = {};
  for (const name of [...proxyVariables, ...publicVariables]) {
    const lowerCase = proxyVariables.includes(name) ? current[name.toLowerCase()] : undefined;
    const value = lowerCase || (current[name] ?? lowerCase ?? earlier[name]);
    if (value) variables[name] = pathVariables.includes(name) ? resolve(value) : value;
  }
  return variables;
}

export function withoutSecrets(variables: Variables): Variables {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => publicVariables.includes(name)));
}

/** Returns the web proxy's address without its name and password. */
export function describeProxy({ HTTPS_PROXY }: Variables): string | null {
  return HTTPS_PROXY?.replace(/^(\w+:\/\/)?.*@/s, '$1') ?? null;
}
