/** TLS and HTTP serving options that override the defaults; plain data. */
export interface ServingRules {
  /** TLS 1.2 where absent. */
  readonly minVersion?: "TLSv1" | "TLSv1.1" | "TLSv1.2" | "TLSv1.3";
  /** Colon-separated OpenSSL names; absent: Node's default. */
  readonly ciphers?: string;
  /** Key exchanges, in the same form. */
  readonly curves?: string;
  /** The header Strict-Transport-Security of every response; absent: none. */
  readonly transportSecurity?: string;
  /** Binds with SO_REUSEPORT, so that other processes can listen on the same port. */
  readonly sharesPort?: boolean;
  /** Other members serve the same clients, and all of theirs may come at once while this one has none. */
  readonly hasPeers?: boolean;
  /** No HTTP/2. */
  readonly isHttp1Only?: boolean;
  /** Patterns of the allowed CORS origins; absent: same origin only. */
  readonly corsOrigins?: readonly string[];
}
