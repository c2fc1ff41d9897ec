using ClusterLog.Raft;
using ClusterLog.Storage;
using ClusterLog.Storage.Payloads;

namespace ClusterLog.Broker.Controllers.Tracing;

/// <summary>Committed entries of a partition that follow each other.</summary>
/// <param name="Entries">From memory; empty at the end of the log, or when <paramref name="Cold"/> must be read.</param>
/// <param name="Cold">Not null when the entries are on disk only: read there, off the shard.</param>
/// <param name="UpTo">The last entry that is applied.</param>
/// <param name="Held">Keeps the payloads of <paramref name="Entries"/> until it is disposed of.</param>
internal sealed record LogPart(IReadOnlyList<LogEntry> Entries, LogReadView? Cold, LogIndex UpTo, PayloadHold Held);
