using ClusterLog.Raft.Replication;

namespace ClusterLog.Raft;

/// <content>Builds a leader's appends, as far as each member's window and link allow.</content>
internal sealed partial class RaftCore
{
    /// <summary>A probe is repeated until it is answered, and may be rejected. So it carries at most this.</summary>
    private const int ProbeBytesMax = 16 << 10;

    /// <summary>The links to the other brokers; null if they set no limit.</summary>
    public ILinks? Links { get; init; }

    private void FlushAppends(bool isBusy)
    {
        var shared = Output.Read;
        var committed = ConfigurationIndex > Commit ? CommittedConfiguration : null;
        foreach (var member in _tracker.Members)
        {
            if (committed is not null && IsNotYetIn(member.Id, committed))
            {
                _isAnyoneNotYetIn = true;
            }
            else if (member.Id != _self && member.Loading is null)
            {
                var holds = isBusy && member.Inflights.IsSmall && !member.IsPingDue && Links?.IsLong(member.Id) != true;
                Flush(member, shared, holds);
            }
        }

        shared.Clear();
    }

    private void Flush(Progress member, List<LogEntry> shared, bool holds)
    {
        var inflightBefore = member.Inflights.Bytes;
        while (!member.IsPaused)
        {
            if (_log.TermAt(member.Next.Previous) is not { } previousTerm || member.Next < _log.FirstIndex)
            {
                WantSnapshot(member);
                return;
            }

            member.NeedsSnapshot = false;

            if (member.Next <= _log.LastIndex && !member.Inflights.IsFull && !holds)
            {
                var isInMemory = TryReadFor(member, shared);
                if (isInMemory && MaySend(member, SizeOf(shared), member.Inflights.Bytes - inflightBefore))
                {
                    SendAppend(member, previousTerm, shared);
                    continue;
                }

                if (member.IsReplicating)
                {
                    RequestLoad(member, isInMemory ? (int)SizeOf(shared) : _options.AppendBytesMax);
                    return;
                }
            }

            // A probe is always due. Otherwise an append without entries goes out to carry the commit index to a
            // follower that can use it: at once, or with the next tick, if none with entries has done so by then. That
            // a new leader has committed is always news.
            var canCommit = LogIndex.Min(Commit, member.Next.Previous);
            var isCommitDue = member.SentCommit < canCommit
                && (TellsCommitAtOnce || _isCommitDue || member.SentCommit < TermStartIndex);
            if (member.IsReplicating && !member.IsPingDue && !isCommitDue)
            {
                return;
            }

            SendAppend(member, previousTerm, []);
        }
    }

    private bool TryReadFor(Progress member, List<LogEntry> shared)
    {
        // Followers in step get the same entries: read them once.
        if (shared.Count > 0 && shared[0].Index == member.Next)
        {
            return true;
        }

        shared.Clear();
        return _log.TryRead(member.Next, _log.LastIndex, _options.AppendBytesMax, shared);
    }

    private bool MaySend(Progress member, long bytes, long unsentBytes)
    {
        if (!member.IsReplicating)
        {
            return bytes <= ProbeBytesMax;
        }

        return Links?.HasRoom(member.Id, unsentBytes, member.Inflights.Bytes + bytes) ?? true;
    }

    private void RequestLoad(Progress member, int bytesMax)
    {
        if (!member.IsLoadDeferred)
        {
            member.Loading = member.Next;
            Output.AddLoad(new LoadRequest(member.Id, member.Next, _log.LastIndex, bytesMax));
        }
    }

    private void SendAppend(Progress member, Term previousTerm, IReadOnlyList<LogEntry> entries)
    {
        var previous = member.Next.Previous;
        var request = AppendRequest.Of(Spares, _self, member.Id, Term, previous, previousTerm, Commit, out var carried);
        carried.AddRange(entries);
        Output.Messages.Add(request);
        var last = entries.Count == 0 ? previous : entries[^1].Index;
        member.Sent(last, SizeOf(entries), Commit);
    }

    private static long SizeOf(IReadOnlyList<LogEntry> entries)
    {
        long bytes = 0;
        for (var i = 0; i < entries.Count; i++)
        {
            bytes += entries[i].SizeBytes;
        }

        return bytes;
    }
}
