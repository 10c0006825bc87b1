/** Tells from the validators' addresses whether they share a computer. */

interface Validator {
  readonly key: string;
  readonly url: string | null;
  readonly peers: readonly { readonly key: string; readonly address: string }[];
}

/**
 * Returns whether all validators have the same host, so that one failing computer stops them all.
 * Returns false if the host of a validator is unknown.
 */
export function runOnOneComputer(groups: readonly (readonly Validator[])[]): boolean {
  const members = groups.flat();
  // Not every validator has a known URL, but each one that answers reports the addresses of all others.
  const peerUrls = new Map(members.flatMap(({ peers }) => peers).map(({ key, address }) => [key, `https://${address}`]));
  const hosts = new Set(members.map(({ key, url }) => URL.parse(peerUrls.get(key) ?? url ?? '')?.hostname));
  return hosts.size === 1 && !hosts.has(undefined);
}
