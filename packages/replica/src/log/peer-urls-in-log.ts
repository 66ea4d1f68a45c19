/** Extracts peer URLs from the log, for a member whose applied state is unreadable. */
import { decodeConfChange, type Entry } from "@quorate/raft";
import { ByteReader } from "../codec/byte-reader.ts";
import { decodeCommand } from "../codec/command-codec.ts";
import { readAttributes } from "../members/member-attributes.ts";
import { decodeProposal } from "../proposals/proposal-codec.ts";

/** The peer URLs of the members that these entries add or update, some of which may be gone again. */
export function peerUrlsInLog(entries: readonly Entry[]): readonly string[] {
  return entries.flatMap(({ type, data }) => {
    if (data.length === 0) return [];
    if (type === "conf") {
      const { context } = decodeConfChange(data);
      return context.length > 0 ? readAttributes(new ByteReader(context)).peerUrls : [];
    }
    const command = decodeCommand(decodeProposal(data).command);
    return command.op === "member-update" ? command.member.peerUrls : [];
  });
}
