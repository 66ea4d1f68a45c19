import type Bottleneck from "bottleneck";

/** The library, loaded at the first call. */
export function loadBottleneck(): typeof Bottleneck;
