/**
 * etcd's services over one member, with authentication and authorization, as a table of methods. No sockets
 * are opened here: gRPC and the JSON gateway serve the table, and the simulator calls it directly.
 */
import { ETCD_DEFAULTS } from "@quorate/base";
import { AccessCheck } from "./auth/access-check.ts";
import { AuthService, TOKEN_SECRET } from "./auth/auth-service.ts";
import type { PasswordHasher } from "./auth/password-hash.ts";
import { type TokenOptions, TokenProvider } from "./auth/token-provider.ts";
import { withCredentials } from "./auth/with-credentials.ts";
import { ClusterService } from "./cluster/cluster-service.ts";
import { MaintenanceService } from "./cluster/maintenance-service.ts";
import type { EtcdBackend } from "./etcd-backend.ts";
import { KvService } from "./kv/kv-service.ts";
import { ElectionService } from "./lease/election-service.ts";
import { LeaseService } from "./lease/lease-service.ts";
import { LockService } from "./lease/lock-service.ts";
import { HealthService } from "./monitoring/health-service.ts";
import { ServiceTimes } from "./monitoring/service-times.ts";
import { CallInterceptor } from "./rpc/call-interceptor.ts";
import { rpcTable } from "./rpc/rpc-table.ts";
import { WatchService } from "./watch/watch-service.ts";

/** The member, and the settings that the services depend on; defaults are etcd's. */
export interface EtcdServicesOptions {
  readonly backend: EtcdBackend;
  /** The common name of a client's certificate is its user if it presents no token (--client-cert-auth). */
  readonly certificateNamesAreUsers?: boolean;
  readonly tokens?: TokenOptions;
  readonly electionTimeoutMs?: number;
  /** The size of the fragments of a watch response. */
  readonly fragmentBytes: number;
  readonly passwords: PasswordHasher;
  /** The wall clock by which tokens expire. */
  readonly wallMs: () => number;
}

/** The methods, the interceptor that runs before each handler, and what the metrics read. */
export function etcdServices(options: EtcdServicesOptions) {
  const { backend } = options;
  const tokens = new TokenProvider(
    options.tokens ?? {},
    () => backend.store().meta.get(TOKEN_SECRET),
    options.wallMs,
  );
  const access = new AccessCheck(backend, tokens, options.certificateNamesAreUsers === true);
  const interceptor = new CallInterceptor(backend, options.electionTimeoutMs ?? ETCD_DEFAULTS.electionMs);
  const times = new ServiceTimes();
  const watches = new WatchService(backend, access, {
    fragmentBytes: options.fragmentBytes,
    times,
  });
  const services = {
    "etcdserverpb.KV": new KvService(backend, access, times).handlers(),
    "etcdserverpb.Watch": watches.handlers(),
    "etcdserverpb.Lease": new LeaseService(backend, access).handlers(),
    "etcdserverpb.Cluster": new ClusterService(backend, access).handlers(),
    "etcdserverpb.Maintenance": new MaintenanceService(backend, access, times).handlers(),
    "etcdserverpb.Auth": new AuthService(backend, access, tokens, options.passwords).handlers(),
    "v3lockpb.Lock": new LockService(backend, access).handlers(),
    "v3electionpb.Election": new ElectionService(backend, access).handlers(),
  };
  const methods = rpcTable({
    ...Object.fromEntries(
      Object.entries(services).map(([name, handlers]) => [name, withCredentials(access, handlers)]),
    ),
    "grpc.health.v1.Health": new HealthService(() => backend.hasLeader()).handlers(),
  });
  return { methods, interceptor, watches, times };
}
