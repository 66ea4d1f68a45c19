/** Defaults that several API groups share. */
import { type Defaulter, fillNil } from "@quorate/schema";

const HTTPS_PORT = 443;
/** A reference to a webhook's or an aggregated API server's Service defaults to port 443. */
export const defaultServicePort: Defaulter = (object) => fillNil(object, "port", HTTPS_PORT);
