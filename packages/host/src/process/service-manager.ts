/**
 * Notifies systemd (sd_notify): a unit with `Type=notify`, like etcd's, waits for it. systemd trusts only the
 * main process, which must send the datagram itself. Node has no Unix datagram sockets, and the package that
 * adds them is built for some platforms only: elsewhere `systemd-notify` sends it, which needs
 * `NotifyAccess=all`.
 */
import { execFile } from "node:child_process";

/** `READY=1` once it serves, `STOPPING=1` when it ends. Never rejects; does nothing outside of a unit. */
export async function notifySystemd(state: "READY=1" | "STOPPING=1"): Promise<void> {
  const address = process.env["NOTIFY_SOCKET"];
  if (!address) return;
  const isTold = address.startsWith("/") && (await sendDatagram(address, state).catch(() => false));
  if (!isTold) await new Promise<void>((done) => execFile("systemd-notify", [state], () => done()));
}

async function sendDatagram(path: string, text: string): Promise<boolean> {
  const { DgramSocket } = await import("node-unix-socket");
  const socket = new DgramSocket();
  const bytes = Buffer.from(text);
  try {
    return await new Promise<boolean>((done) => {
      socket.sendTo(bytes, 0, bytes.length, path, (error) => done(error === undefined));
    });
  } finally {
    socket.close();
  }
}
