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

    public SettledItem ToItem() => new(Offset, 1, (ulong)Token, Call.Verb, Call.DelayMs, Call.Reason)
    {
        Fingerprint = Call.Fingerprints?[Index] ?? 0,
        Details = Call.Details,
    };

    /// <summary>
    /// Whether the two may be one item, which is done as a whole or not at all. Brokers take records apart that have failed differently
    /// often, and check the originals of dead letters one by one.
    /// </summary>
    public bool Continues(SettlingRecord before) => Offset == before.Offset + 1
        && Call.Verb is not (SettleVerb.Redeliver or SettleVerb.Drop)
        && Call.Details == before.Call.Details
        && (Token, Failures) == (before.Token, before.Failures)
        && (Call.Verb, Call.DelayMs, Call.Reason) == (before.Call.Verb, before.Call.DelayMs, before.Call.Reason);
}
