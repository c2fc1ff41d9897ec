using ClusterLog.Broker.State.Groups.Kafka;
using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups;

/// <summary>What a member says of itself.</summary>
/// <param name="Id">Drawn for one life of the member, and never used twice.</param>
/// <param name="InstanceId">The same in every life of a static member; empty for others.</param>
/// <param name="ClientName">What its client calls itself.</param>
/// <param name="Host">Where it connected from when it joined.</param>
/// <param name="Rack">Where it runs; may be empty.</param>
/// <param name="SessionMs">After how long without a heartbeat it is taken for gone.</param>
/// <param name="Subscription">What it wants to consume.</param>
[WireRecord]
internal sealed partial record MemberInfo(
    string Id,
    string InstanceId,
    string ClientName,
    string Host,
    string Rack,
    int SessionMs,
    [WireField(Inline = true)] Subscription Subscription)
{
    /// <summary>Null for a native member.</summary>
    [WireOptional(IfNull = NullField.WriteNil)]
    public KafkaMember? Kafka { get; init; }

    /// <summary>Whether it holds back a grown topic's partitions by itself. Set from feature level 39 on.</summary>
    [WireOptional]
    public bool KeepsOrder { get; init; }

    /// <summary>Whether a member that says this now has to be written down anew. Where it connects from may change.</summary>
    public bool DiffersFrom(MemberInfo known) =>
        SessionMs != known.SessionMs || Rack != known.Rack || !Subscription.Equals(known.Subscription)
        || Kafka != known.Kafka
        || (KeepsOrder && !known.KeepsOrder);
}
