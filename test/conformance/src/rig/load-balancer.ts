/** A TCP load balancer in front of the API servers, as HAProxy is in front of a real control plane. */
import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

const PROBE_MS = 1_000;

/** Where to listen, and for whom. All use one port. */
export interface LoadBalancerOptions {
  readonly address: string;
  readonly port: number;
  readonly backends: readonly string[];
  readonly isReady: (backend: string) => Promise<boolean>;
}

/** Round robin. A backend gets connections from when it is ready until it rejects one. */
export async function startLoadBalancer(options: LoadBalancerOptions): Promise<void> {
  const ready = new Set<string>();
  let turn = 0;
  const addWhenReady = async (backend: string) => {
    while (!(await options.isReady(backend))) await sleep(PROBE_MS, undefined, { ref: false });
    ready.add(backend);
  };
  const forward = async (client: Socket) => {
    while (ready.size > 0) {
      const host = [...ready][turn++ % ready.size]!;
      const server = connect({ host, port: options.port, noDelay: true, allowHalfOpen: true });
      try {
        await once(server, "connect");
      } catch {
        if (ready.delete(host)) void addWhenReady(host);
        continue;
      }
      if (client.destroyed) return void server.destroy();
      server.on("error", () => client.destroy());
      client.on("error", () => server.destroy());
      return void client.pipe(server).pipe(client);
    }
    client.destroy();
  };
  for (const backend of options.backends) void addWhenReady(backend);
  const listener = createServer({ noDelay: true, allowHalfOpen: true }, (client) => {
    void forward(client.on("error", () => {}));
  });
  await once(listener.listen(options.port, options.address).unref(), "listening");
}
