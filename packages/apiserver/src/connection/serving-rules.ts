/** How clients are served where somebody wants it otherwise than by default; plain data. */
export interface ServingRules {
  /** TLS 1.2 where absent. */
  readonly minVersion?: "TLSv1" | "TLSv1.1" | "TLSv1.2" | "TLSv1.3";
  /** OpenSSL's names with colons between; Node's choice where absent. */
  readonly ciphers?: string;
  /** Key exchanges, in the same form. */
  readonly curves?: string;
  /** The header Strict-Transport-Security of every answer; absent: none. */
  readonly transportSecurity?: string;
  /** No HTTP/2. */
  readonly isHttp1Only?: boolean;
  /** Patterns of the origins whose pages may ask from browsers; absent: of none but the server's own. */
  readonly corsOrigins?: readonly string[];
}
