/** The options of `node up` and `node move` for a node that serves strangers, is behind a router or reverse proxy, or has a certificate. */
import type { Command } from 'commander';
import { collect } from '../input/ignored-options.ts';

export function proxyOptions(command: Command): Command {
  return command
    .option(
      '--open',
      'accept that strangers can see all trades; without it, a network from `network create` must be closed before it first serves other machines',
    )
    .optionsGroup('Routers, reverse proxies and certificates:')
    .option('--listen <address>', "the local ADDRESS:PORT on which to listen, if a router or proxy forwards the members' connections to it")
    .option(
      '--reverse-proxy <list>',
      'IP addresses or ranges of your reverse proxies, such as 127.0.0.1,172.30.0.0/24; they must have a public TLS certificate and forward to 127.0.0.1:17800, or to the address of --listen',
      collect,
    )
    .option(
      '--certificate <file>',
      'a public TLS certificate, in PEM format; a new node without one creates its own, whose fingerprint is part of its address',
    )
    .option('--private-key <file>', 'the private key of that certificate')
    .option('--direct', 'let members connect directly again: remove the saved --listen, --reverse-proxy and --certificate settings')
    .optionsGroup('');
}
