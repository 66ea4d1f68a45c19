/** A headless Chromium, spoken to by its own protocol: one tab to look at, to type and to click in. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";

interface Message {
  readonly id?: number;
  readonly result?: Record<string, unknown>;
  readonly error?: { readonly message: string };
}

const SCREEN = { width: 1200, height: 560, deviceScaleFactor: 1, mobile: false };
const WAIT_MS = 60_000;
/** Longer than the page takes between two drawings. */
const PRESS_MS = 250;
const FLAGS = [
  ...["--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-sync"],
  ...["--disable-component-update", "--disable-quic", "--ignore-certificate-errors"],
  ...["--remote-debugging-port=0", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"],
];

/** One browser, with data of its own. */
export class Browser {
  readonly #process: ChildProcess;
  readonly #socket: WebSocket;
  readonly #answers = new Map<number, (message: Message) => void>();
  #next = 1;
  #tab: { readonly targetId: unknown; readonly sessionId: unknown } | undefined;

  private constructor(process: ChildProcess, socket: WebSocket) {
    this.#process = process;
    this.#socket = socket;
    socket.addEventListener("message", ({ data }) => {
      const message = JSON.parse(String(data)) as Message;
      if (message.id !== undefined) this.#answers.get(message.id)?.(message);
    });
  }

  /** Finds `chromium` on the PATH. */
  static async start(dataFolder: string): Promise<Browser> {
    const isRoot = process.getuid?.() === 0;
    const flags = [...FLAGS, `--user-data-dir=${dataFolder}`, ...(isRoot ? ["--no-sandbox"] : [])];
    const child = spawn("chromium", flags, { stdio: ["ignore", "ignore", "pipe"] });
    for await (const line of createInterface({ input: child.stderr })) {
      const [, url] = /listening on (ws:\S+)/.exec(line) ?? [];
      if (url === undefined) continue;
      const socket = new WebSocket(url);
      await once(socket, "open");
      return new Browser(child, socket);
    }
    throw new Error("chromium ended before it could be spoken to");
  }

  /** In a new tab, which knows no login of the one before. */
  async open(url: string, scheme: "light" | "dark" = "light"): Promise<void> {
    const { targetId } = await this.#call("Target.createTarget", { url: "about:blank" });
    if (this.#tab) await this.#call("Target.closeTarget", { targetId: this.#tab.targetId });
    const { sessionId } = await this.#call("Target.attachToTarget", { targetId, flatten: true });
    this.#tab = { targetId, sessionId };
    await this.#inTab("Emulation.setDeviceMetricsOverride", SCREEN);
    await this.#inTab("Emulation.setEmulatedMedia", {
      features: [{ name: "prefers-color-scheme", value: scheme }],
    });
    await this.#inTab("Performance.enable", { timeDomain: "threadTicks" });
    await this.#inTab("Page.navigate", { url });
  }

  /** As wide as a phone, until the next `open`. */
  async narrow(): Promise<void> {
    await this.#inTab("Emulation.setDeviceMetricsOverride", { ...SCREEN, width: 420, height: 640 });
  }

  /** Follows a link within the page. */
  async go(fragment: string): Promise<void> {
    await this.evaluate(`location.hash = ${JSON.stringify(fragment)}`);
  }

  /** What an expression comes to in the page. */
  async evaluate<T>(expression: string): Promise<T> {
    const asked = { expression, awaitPromise: true, returnByValue: true };
    const { result, exceptionDetails } = await this.#inTab("Runtime.evaluate", asked);
    if (exceptionDetails) throw new Error(`${expression}: ${JSON.stringify(result)}`);
    return (result as { value: T }).value;
  }

  /** Resolves once the page shows the text; rejects with what it shows in its place. */
  async untilShown(text: string): Promise<void> {
    for (const end = Date.now() + WAIT_MS; ; await pause(100)) {
      const shown = await this.evaluate<string>("document.body?.innerText ?? ''");
      if (shown.includes(text)) return;
      if (Date.now() > end) throw new Error(`the page does not show ${text}, but:\n${shown}`);
    }
  }

  /** Characters, or names as `Enter`. */
  async press(...keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      await this.#inTab("Input.dispatchKeyEvent", {
        type: "keyDown",
        key,
        text: key.length === 1 ? key : "",
      });
      await this.#inTab("Input.dispatchKeyEvent", { type: "keyUp", key });
    }
  }

  /** Slowly, with the mouse. */
  async click(selector: string): Promise<void> {
    const box = `document.querySelector(${JSON.stringify(selector)}).getBoundingClientRect().toJSON()`;
    const { x, y } = await this.evaluate<{ x: number; y: number }>(box);
    const mouse = { x: x + 15, y: y + 10, button: "left", clickCount: 1 };
    await this.#inTab("Input.dispatchMouseEvent", { ...mouse, type: "mousePressed" });
    await pause(PRESS_MS);
    await this.#inTab("Input.dispatchMouseEvent", { ...mouse, type: "mouseReleased" });
  }

  /** CPU time that the page's thread has taken so far: scripts, layout, painting. */
  async cpuMs(): Promise<number> {
    const { metrics } = await this.#inTab("Performance.getMetrics", {});
    const all = metrics as readonly { name: string; value: number }[];
    return all.find(({ name }) => name === "TaskDuration")!.value * 1000;
  }

  /** The tab as PNG. */
  async picture(): Promise<Buffer> {
    const { data } = await this.#inTab("Page.captureScreenshot", {});
    return Buffer.from(String(data), "base64");
  }

  async stop(): Promise<void> {
    const ended = once(this.#process, "exit");
    this.#socket.close();
    this.#process.kill("SIGTERM");
    await ended;
  }

  #inTab(method: string, params: object): Promise<Record<string, unknown>> {
    return this.#call(method, params, this.#tab?.sessionId);
  }

  #call(method: string, params: object, sessionId?: unknown): Promise<Record<string, unknown>> {
    const id = this.#next++;
    return new Promise((resolve, reject) => {
      this.#answers.set(id, ({ result = {}, error }) => {
        this.#answers.delete(id);
        if (error) reject(new Error(`${method}: ${error.message}`));
        else resolve(result);
      });
      this.#socket.send(JSON.stringify({ id, method, params, sessionId }));
    });
  }
}
