export interface Cost {
  readonly seconds: number;
  /** The JSON-RPC calls that the process has sent. A batch counts as all its calls. */
  readonly calls: number;
  /** The size of the answers to these calls. */
  readonly bytes: number;
}

/** Writes this process's cost to `folder` at SIGUSR2 and at its exit. Programs preload this function's text, so it uses no import. */
export function meter(folder: string): void {
  const counted = { calls: 0, bytes: 0 };
  process.getBuiltinModule('node:diagnostics_channel').subscribe('http.client.request.created', (message) => {
    const { request } = message as { readonly request: import('node:http').ClientRequest };
    let calls = 0;
    for (const method of ['write', 'end'] as const) {
      const send = request[method].bind(request) as (...values: unknown[]) => never;
      request[method] = (...values: unknown[]) => {
        const [body] = values;
        if (typeof body === 'string' || body instanceof Uint8Array)
          calls += Buffer.from(body).toString('latin1').split('"jsonrpc"').length - 1;
        return send(...values);
      };
    }
    request.once('response', ({ headers }) => {
      counted.calls += calls;
      if (calls > 0) counted.bytes += Number(headers['content-length'] ?? 0);
    });
  });
  const save = () => {
    const { user, system } = process.cpuUsage();
    const cost: Cost = { seconds: (user + system) / 1e6, ...counted };
    const { writeFileSync, renameSync } = process.getBuiltinModule('node:fs');
    const file = `${folder}/${process.pid}`;
    writeFileSync(`${file}.partial`, JSON.stringify(cost));
    renameSync(`${file}.partial`, file);
  };
  process.on('exit', save).on('SIGUSR2', save);
}

/** Keeps a node's authority and storage nodes from starting while `file` exists. It is preloaded too. */
export async function holdServices(file: string): Promise<void> {
  if (!/ node role (authority|storage)$/.test(process.argv.join(' '))) return;
  while (process.connected && process.getBuiltinModule('node:fs').existsSync(file))
    await new Promise((resolve) => setTimeout(resolve, 500));
}
