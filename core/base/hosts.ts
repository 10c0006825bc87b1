/**
 * Helpers for formatting and checking host names and IP addresses. An IPv6 address needs brackets in a URL and before a port (`urlHost`).
 * Sockets, certificates and lists of validators take it without brackets (`bareHost`).
 */

export const loopbackHosts: readonly string[] = ['127.0.0.1', 'localhost', '::1', '[::1]'];

export function bareHost(host: string): string {
  return host.replace(/^\[(.*:.*)\]$/, '$1');
}

export function urlHost(host: string): string {
  return host.includes(':') ? `[${bareHost(host)}]` : host;
}

export function hostAndPort({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${urlHost(host)}:${port}`;
}

/** Whether `text` has the form `host:port`. A URL allows more characters in a host, and a shell would execute some of them. */
export function isHostAndPort(text: string): boolean {
  return /^(?:\w[\w.-]{0,253}|\[[0-9a-f:.]{2,45}\]):\d{1,5}$/i.test(text) && URL.canParse(`https://${text}`);
}

/** Whether a client can dial `host`: a name, or an IP address without a zone. */
export function isDialable(host: string): boolean {
  if (!/^(?:[0-9a-z.-]{1,253}|\[[0-9a-f:.]+\])$/i.test(urlHost(host))) return false;
  const url = `https://${urlHost(host)}`;
  return URL.canParse(url) && new URL(url).hostname !== '[::]';
}

/**
 * Returns the addresses that a firewall must allow for these URLs: each `host:port` once, and consecutive ports as `host:first-last`.
 * The rest of each URL is omitted, because it can contain the API key of a hosted service.
 */
export function hostsAndPorts(urls: readonly string[]): string[] {
  const parsed = urls.map((url) => new URL(url));
  return [...Map.groupBy(parsed, ({ hostname }) => hostname)].flatMap(([host, ofHost]) => {
    const ports = new Set(ofHost.map(({ port, protocol }) => Number(port || (protocol === 'https:' ? 443 : 80))));
    const firstPorts = [...ports].filter((port) => !ports.has(port - 1)).sort((left, right) => left - right);
    return firstPorts.map((first) => {
      let last = first;
      while (ports.has(last + 1)) last++;
      return last === first ? `${host}:${first}` : `${host}:${first}-${last}`;
    });
  });
}
