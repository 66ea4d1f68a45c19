/**
 * Sockets between members: mTLS if the cluster has certificates, plain TCP if the operator chose `http://`
 * peers (as etcd allows). Small frames go out at once, and dead peers are found by keepalive.
 */

import { createServer as createPlainServer, type Server, type Socket } from "node:net";
import {
  checkServerIdentity,
  connect as connectTls,
  createServer as createTlsServer,
  DEFAULT_CIPHERS,
  type PeerCertificate,
} from "node:tls";
import { CodedError, onFailedHandshake, trustIntermediates } from "@quorate/base";
import { peerConnections } from "@quorate/base/connection-budget";
import { type HostNetwork, NODE_NETWORK } from "./host-network.ts";

/** Peer TLS settings; values are PEM. */
export interface PeerTls {
  readonly cert: string | Buffer;
  readonly key: string | Buffer;
  /** A separate certificate and key for outgoing connections. */
  readonly client?: { readonly cert: string | Buffer; readonly key: string | Buffer };
  /** The CA bundle that verifies peer certificates; absent: peers need none. */
  readonly ca?: string | Buffer;
  /** Self-signed certificates: connections are encrypted, but peers are not authenticated. */
  readonly selfSigned?: boolean;
  /** Serial numbers of revoked certificates, in upper-case hex. Compat: etcd uses nothing else of its CRL. */
  readonly revokedSerials?: readonly string[];
  /** A peer's certificate must have one of these common names; empty or absent: any. */
  readonly allowedNames?: readonly string[];
  /** A peer's certificate must have one of these host names. */
  readonly allowedHostnames?: readonly string[];
  readonly minVersion?: "TLSv1.2" | "TLSv1.3";
  readonly maxVersion?: "TLSv1.2" | "TLSv1.3";
  /** OpenSSL's names, colon-separated. */
  readonly ciphers?: string;
}

const KEEP_ALIVE_MS = 5000;
/** Bound: the connect timeout. */
export const CONNECT_TIMEOUT_MS = 3000;
/**
 * Bound: the wait for the first response from one address of a peer. Node's own 250 ms, for a name with
 * several addresses, are less than a long round trip.
 */
export const ADDRESS_TIMEOUT_MS = 1000;

/** A peer URL in parts. */
export interface PeerAddress {
  readonly host: string;
  readonly port: number;
  readonly secure: boolean;
  /** The path of a Unix socket, instead of host and port. */
  readonly path?: string;
}

/**
 * `https://host:port` (`http://`, `unix://path`, `unixs://path`) in parts; throws INVALID_URL naming what is
 * wrong.
 */
export function parsePeerUrl(url: string): PeerAddress {
  const local = /^unix(s?):(?:\/\/)?(.+)$/.exec(url);
  if (local) return { host: "", port: 0, secure: local[1] === "s", path: local[2]! };
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  const secure = parsed?.protocol === "https:";
  if (!parsed || !(secure || parsed.protocol === "http:") || !parsed.port || parsed.pathname !== "/") {
    // `URL` drops the scheme's default port.
    const own = /^https?:\/\/[^/]+:(443|80)\/?$/.exec(url);
    if (!parsed || !own) {
      throw new CodedError(
        "INVALID_URL",
        `the peer URL ${JSON.stringify(url)} must look like https://host:port`,
      );
    }
    return { host: bareHost(parsed), port: Number(own[1]), secure };
  }
  return { host: bareHost(parsed), port: Number(parsed.port), secure };
}

function bareHost(url: URL): string {
  return url.hostname.replace(/^\[|\]$/g, "");
}

function tune(socket: Socket): void {
  socket.setNoDelay(true);
  socket.setKeepAlive(true, KEEP_ALIVE_MS);
}

/** Connects; `ready` is called once the connection can be written to. Errors come as events of the socket. */
export function connectPeer(
  address: PeerAddress,
  tls: PeerTls | undefined,
  ready: () => void,
  network: HostNetwork = NODE_NETWORK,
): Socket {
  const { host, port, path } = address;
  const where =
    path === undefined
      ? { host, port, lookup: network.lookup, autoSelectFamilyAttemptTimeout: ADDRESS_TIMEOUT_MS }
      : { path };
  let socket: Socket;
  if (address.secure) {
    if (!tls)
      throw new CodedError(
        "INVALID_URL",
        `the peer at ${path ?? `${host}:${port}`} needs TLS, but no peer certificate is set`,
      );
    const { cert, key } = tls.client ?? tls;
    socket = connectTls(
      {
        ...where,
        cert,
        key,
        ca: tls.ca,
        allowPartialTrustChain: true,
        rejectUnauthorized: tls.selfSigned !== true,
        checkServerIdentity: (name, certificate) => checkPeer(tls, name, certificate),
        ...versionsOf(tls),
      },
      ready,
    );
  } else {
    socket = network.connect(where, ready);
  }
  tune(socket);
  return socket;
}

function versionsOf({ minVersion = "TLSv1.2", maxVersion, ciphers = DEFAULT_CIPHERS }: PeerTls) {
  return { minVersion, maxVersion, ciphers };
}

/** A server's certificate must be valid for its host, or for one of the allowed names. */
function checkPeer(tls: PeerTls, name: string, certificate: PeerCertificate): Error | undefined {
  if (tls.selfSigned) return undefined;
  if (isRestricted(tls)) return isAllowed(tls, certificate) ? undefined : notAllowed();
  return checkServerIdentity(name, certificate);
}

function isRestricted(tls: PeerTls): boolean {
  return (tls.allowedNames?.length ?? 0) + (tls.allowedHostnames?.length ?? 0) > 0;
}

function isAllowed(tls: PeerTls, certificate: PeerCertificate): boolean {
  if (tls.revokedSerials?.includes(certificate.serialNumber)) return false;
  if (!isRestricted(tls)) return true;
  const name = certificate.subject?.CN as string | string[] | undefined;
  const names = Array.isArray(name) ? name : [name];
  if (tls.allowedNames?.some((allowed) => names.includes(allowed))) return true;
  return tls.allowedHostnames?.some((host) => !checkServerIdentity(host, certificate)) === true;
}

function notAllowed(): Error {
  return new Error("client certificate authentication failed");
}

/** Where to listen for peers. */
export interface PeerListen {
  readonly host: string;
  readonly port: number;
  /** The path of a Unix socket, instead of host and port. */
  readonly path?: string;
  /** False: without TLS, although there are certificates. */
  readonly secure?: boolean;
}

/** The handler of an address's connections. */
export interface PeerListener {
  readonly accept: (socket: Socket) => void;
  readonly network?: HostNetwork;
  readonly note?: (line: string) => void;
  /** Called before each handshake: resolves with the current certificates. Never rejects. */
  readonly renewTls?: () => Promise<PeerTls | undefined>;
  /** Serves connections to `JOIN_SERVER_NAME`, which need no certificate; absent: there are none. */
  readonly join?: (socket: Socket) => void;
}

/** The TLS server name (SNI) with which a machine that has no certificate yet asks to join. */
export const JOIN_SERVER_NAME = "join.quorate.invalid";

function createPeerServer(tls: PeerTls | undefined, listener: PeerListener): Server {
  const { accept, note = () => {}, renewTls, join, network = NODE_NETWORK } = listener;
  const accepted = (socket: Socket): void => {
    tune(socket);
    accept(socket);
  };
  if (!tls) return network.createServer(accepted);
  let inUse = tls;
  const secured = createTlsServer(
    {
      ...contextOf(tls),
      requestCert: tls.ca !== undefined,
      rejectUnauthorized: tls.ca !== undefined && !join,
      handshakeTimeout: CONNECT_TIMEOUT_MS,
    },
    (socket) => {
      if (join && socket.servername === JOIN_SERVER_NAME) return join(socket);
      // Safety: with `join`, TLS has let every client through. Node calls a resumed TLS 1.3 session
      // authorized even if it had no certificate.
      if (tls.ca !== undefined && join && !(socket.authorized && socket.getPeerX509Certificate())) {
        const why = socket.authorizationError ?? "it has no certificate";
        note(`a peer connection from ${socket.remoteAddress} was rejected: ${why}`);
        return void socket.destroy();
      }
      const isChecked = isRestricted(inUse) || inUse.revokedSerials !== undefined;
      if (!isChecked || isAllowed(inUse, socket.getPeerCertificate())) return accepted(socket);
      note(`a peer connection from ${socket.remoteAddress} was refused: ${notAllowed().message}`);
      socket.destroy();
    },
  );
  trustIntermediates(secured);
  // A reset during the handshake is a port probe: not worth logging.
  onFailedHandshake(secured, ({ remoteAddress }, error) => {
    if (error.code === "ECONNRESET") return;
    note(`a peer connection from ${remoteAddress} failed its TLS handshake: ${error.message}`);
  });
  if (!renewTls) return secured;
  return createPlainServer((socket) => {
    socket.on("error", () => socket.destroy());
    void renewTls().then((renewed) => {
      if (renewed && renewed !== inUse) {
        secured.setSecureContext(contextOf(renewed));
        trustIntermediates(secured);
        inUse = renewed;
      }
      if (!socket.destroyed) secured.emit("connection", socket);
    });
  });
}

function contextOf(tls: PeerTls) {
  return { cert: tls.cert, key: tls.key, ca: tls.ca, ...versionsOf(tls) };
}

/** Listens for peers. If `tls` has a CA, only peers with a certificate from it reach `accept` (mTLS). */
export async function listenForPeers(
  listen: PeerListen,
  tls: PeerTls | undefined,
  listener: PeerListener,
): Promise<Server> {
  const { note = () => {} } = listener;
  const server = createPeerServer(listen.secure === false ? undefined : tls, listener);
  // A simulated network has no file descriptors.
  if (!listener.network) server.on("connection", (socket) => peerConnections.admit(socket));
  await new Promise<void>((resolve, reject) => {
    const where = listen.path ?? `${listen.host}:${listen.port}`;
    server.once("error", (error: NodeJS.ErrnoException) => {
      const inUse = error.code === "EADDRINUSE";
      const fix = inUse ? "in use by another process: choose another with --listen-peer-urls" : error.message;
      reject(
        new CodedError(inUse ? "PORT_IN_USE" : "LISTEN_FAILED", `the peer address ${where} is ${fix}`, {
          cause: error,
        }),
      );
    });
    // Compat: like Go, use the name's IPv4 address.
    const host = listen.host === "localhost" ? "127.0.0.1" : listen.host;
    server.listen(listen.path === undefined ? { host, port: listen.port } : { path: listen.path }, () => {
      server.removeAllListeners("error");
      server.on("error", (error) => note(`the peer address ${where}: ${error.message}`));
      resolve();
    });
  });
  return server;
}
