using ClusterLog.Broker.State.Metadata;
using ClusterLog.Raft;
using ClusterLog.Replication.Shards;

namespace ClusterLog.Broker.State.MessageIds;

/// <content>
/// The log's clock, by which replicas know after a start how old ids are. While there are any the leader says now and then how much time has
/// passed since the last command that said so, by the time for which its process has had that command. So no clock of a broker can make ids
/// older than they are, and what passes while nobody leads does not count.
/// </content>
internal sealed partial class MessageIdIndex
{
    private const long StepMillisecondsMin = 1_000;
    private const long ProposalTimeoutMilliseconds = 10_000;

    private long _clockAt;
    private UnattendedProposal? _proposal;

    // Ids that count for nothing are in the log all the same, and where they are is to be forgotten.
    private long StepMs =>
        Math.Max(StepMillisecondsMin, (WindowMs > 0 ? WindowMs : TopicConfig.DeduplicationMsDefault) / MessageIdSpan.MarksPerWindow);

    /// <summary>The log says how much time has passed.</summary>
    public void Apply(MessageIdClockCommand command)
    {
        _clockAt = Replica.NowMilliseconds;
        Span.Apply(command);
    }

    /// <summary>It is time to look: for ids that are to be read, or to be forgotten.</summary>
    public void OnDue(long nowMilliseconds)
    {
        ReadOn();
        _table.Forget(nowMilliseconds, WindowMs);
        if (nowMilliseconds - _clockAt >= StepMs && Replica.IsReadyToServe && _proposal is not { IsAnswered: false } && !Span.IsEmpty)
        {
            _proposal = new UnattendedProposal { DeadlineMilliseconds = nowMilliseconds + ProposalTimeoutMilliseconds };
            var clock = new MessageIdClockCommand(Span.ClockMs + nowMilliseconds - _clockAt, WindowMs);
            Replica.Propose(_proposal, EntryKind.Command, offsetCount: 0, maxTimestamp: 0, clock.Encode());
        }

        CallWhenDue();
    }

    private void CallWhenDue()
    {
        if (!Span.IsEmpty || _table.Count > 0)
        {
            Replica.CallAt(Math.Max(_clockAt + StepMs, Replica.NowMilliseconds + StepMillisecondsMin));
        }
    }
}
