export { acceptCommand, IDLE_TIMEOUT_MS, SPDY_COMMAND_PROTOCOLS } from "./command/accept-command.ts";
export { exitStatus, failureStatus, readStatus, statusText } from "./command/command-status.ts";
export {
  CHANNEL,
  type CommandOptions,
  type CommandStreams,
  ended,
  readCommandOptions,
} from "./command/command-streams.ts";
export { type OpenedCommand, openCommand } from "./command/open-command.ts";
export { sizeText, type TerminalSize } from "./command/terminal-size.ts";
export { acceptForward, type ForwardTarget } from "./forward/accept-forward.ts";
export { FORWARD_PROTOCOL, tunnelledProtocol } from "./forward/forward-protocols.ts";
export { requestUpgrade } from "./request-upgrade.ts";
export { SPDY_PROTOCOL } from "./spdy/frame.ts";
export { SpdyConnection } from "./spdy/spdy-connection.ts";
export { SpdyStream } from "./spdy/spdy-stream.ts";
export { PROTOCOL_VERSION_HEADER, rejectUpgrade, type UpgradeRequest } from "./upgrade.ts";
export { acceptWebSocket, offeredProtocols } from "./web-socket/accept-web-socket.ts";
export { ChannelSocket } from "./web-socket/channel-socket.ts";
export { loadWs } from "./web-socket/load-ws.cjs";
export { closeWebSocket, MessageStream, sendMessage } from "./web-socket/message-stream.ts";
