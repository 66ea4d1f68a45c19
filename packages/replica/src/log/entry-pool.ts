/** The memory pool for the data of log entries, which is freed in order as the log is compacted. */
import { BytePool } from "@quorate/base";

/** Shared by all replicas of a thread; not for data with another lifetime. */
export const entryPool = new BytePool();
