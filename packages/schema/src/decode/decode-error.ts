/**
 * A JSON value that does not fit its type. The message is that of kube-apiserver's decoder; the API server
 * prefixes `<Kind> in version "<version>" cannot be handled as a <Kind>: ` and responds with 400 BadRequest.
 */
import { CodedError } from "@quorate/base";

/** A value of the wrong type or form. */
export class DecodeError extends CodedError<"BadValue"> {
  override readonly name = "DecodeError";
  /** The value's path, for example `spec.template.spec.containers[0].image`. */
  readonly path: string;
  /** kube-apiserver's message when it converts from unstructured maps, as after a strategic merge patch. */
  readonly restoreMessage: string;

  constructor(message: string, path: string, restoreMessage = message) {
    super("BadValue", message, { details: { path } });
    this.path = path;
    this.restoreMessage = restoreMessage;
  }
}
