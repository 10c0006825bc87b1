/** An IPv6 address has brackets in URLs and before a port. Sockets, certificates and lists of validators take it without them. */

export function bareHost(host: string): string {
  return host.replace(/^\[(.*:.*)\]$/, '$1');
}

export function urlHost(host: string): string {
  return host.includes(':') ? `[${bareHost(host)}]` : host;
}

export function hostAndPort({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${urlHost(host)}:${port}`;
}

/** Whether a client can dial `host`: a name, or an IP address without a zone. */
export function isDialable(host: string): boolean {
  if (!/^(?:[0-9a-z.-]{1,253}|\[[0-9a-f:.]+\])$/i.test(urlHost(host))) return false;
  const url = `https://${urlHost(host)}`;
  return URL.canParse(url) && new URL(url).hostname !== '[::]';
}
