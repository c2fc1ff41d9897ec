using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;

namespace ClusterLog.Client.Queues;

/// <summary>One record of a call, on its way to the leader of its partition.</summary>
internal readonly record struct SettlingRecord(SettleCall Call, int Index, long Offset, long Token, int Failures)
{
    public SettlingRecord(SettleCall call, int index, in LeasedRecord leased)
        : this(call, index, leased.Record.Offset.Value, leased.Token, leased.Failures)
    {
    }

    /// <summary>In which order records are told: what extends a lease comes before what ends it.</summary>
    public long Order => Call.Verb == SettleVerb.Extend ? long.MinValue + Offset : Offset;

    public SettledItem ToItem() =>
        new(Offset, 1, (ulong)Token, Call.Verb, Call.DelayMs, Call.Reason);

    /// <summary>
    /// Whether the two may be one item, which is done as a whole or not at all. Brokers take records apart that have failed differently
    /// often, and those that are to come again may be gone one by one.
    /// </summary>
    public bool Continues(SettlingRecord before) => Offset == before.Offset + 1
        && Call.Verb != SettleVerb.Redeliver
        && (Token, Failures) == (before.Token, before.Failures)
        && (Call.Verb, Call.DelayMs, Call.Reason) == (before.Call.Verb, before.Call.DelayMs, before.Call.Reason);
}
