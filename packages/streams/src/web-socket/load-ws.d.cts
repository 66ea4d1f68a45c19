import type { WebSocketServer } from "ws" with { "resolution-mode": "import" };

/** The library, loaded at the first call. */
export function loadWs(): { readonly WebSocketServer: typeof WebSocketServer };
