using System.Collections.Immutable;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>What a Kafka client adds to <see cref="MemberInfo"/>. The subtype is the member's group protocol.</summary>
/// <param name="RebalanceMs">How long the member may take to rejoin, or to release partitions.</param>
[WireCodec(typeof(KafkaMemberCodec))]
internal abstract record KafkaMember(int RebalanceMs)
{
    public abstract long SizeBytes { get; }
}

/// <summary>A member of a client-assigned group. Its protocols are in order of preference.</summary>
[Command(1)]
internal sealed partial record ClassicMember(
    int RebalanceMs, string ProtocolType, ImmutableArray<ClassicProtocol> Protocols) : KafkaMember(RebalanceMs)
{
    public override long SizeBytes => GroupSizes.Member + GroupSizes.Of(ProtocolType)
        + Protocols.Sum(static protocol => GroupSizes.Topic + GroupSizes.Of(protocol.Name) + protocol.Metadata.Length);

    public static ClassicMember Of(Member member) => (ClassicMember)member.Info.Kafka!;

    public byte[]? MetadataOf(string protocol) => Protocols.FirstOrDefault(one => one.Name == protocol)?.Metadata;

    public bool HasSameProtocols(ClassicMember other) => Protocols.SequenceEqual(
        other.Protocols, static (left, right) => left.Name == right.Name && left.Metadata.AsSpan().SequenceEqual(right.Metadata));
}

/// <summary>An assignment strategy, with input that only clients interpret.</summary>
[WireRecord]
internal sealed partial record ClassicProtocol(string Name, byte[] Metadata);

/// <summary>A member of a server-assigned group (KIP-848).</summary>
/// <param name="RebalanceMs">How long the member may take to release partitions.</param>
/// <param name="Named">The topics subscribed to by name. <see cref="MemberInfo.Subscription"/> adds those that match the regex.</param>
/// <param name="Regex">Empty if there is none.</param>
/// <param name="IsAway">A static member has stopped, and its partitions wait for its successor.</param>
[Command(2)]
internal sealed partial record ConsumerMember(
    int RebalanceMs,
    [WireCodec(
        typeof(ConsumerMember),
        Read = nameof(ConsumerMember.ReadNamed),
        Write = nameof(ConsumerMember.WriteNamed))]
    Subscription Named,
    string Regex,
    bool IsAway) : KafkaMember(RebalanceMs)
{
    /// <summary>
    /// One of <see cref="ServerAssignors"/>, or empty. Set from
    /// <see cref="FeatureLevel.KafkaTools"/> on.
    /// </summary>
    [WireOptional]
    public string Assignor { get; init; } = string.Empty;

    public override long SizeBytes => GroupSizes.Member + GroupSizes.Of(Regex) + Named.Topics.Sum(GroupSizes.Of);

    /// <summary>Epochs are log indexes. Kafka's have 31 bits, so they wrap from the maximum to 1.</summary>
    public static int Narrow(long epoch) => (int)((epoch - 1) % int.MaxValue) + 1;

    /// <summary>Reverses <see cref="Narrow"/>; null if the member cannot have had that epoch.</summary>
    public static long? Widen(int epoch, Member member)
    {
        var wide = Widen(epoch, member.Epoch);
        return epoch > 0 && wide >= member.Number ? wide : null;
    }

    /// <summary>The last index up to <paramref name="latest"/> that narrows to the epoch; below 1 if none.</summary>
    public static long Widen(int epoch, long latest) =>
        latest - (((long)Narrow(latest) - epoch + int.MaxValue) % int.MaxValue);

    public static Subscription ReadNamed(ref WireReader reader) =>
        Subscription.Of(WireList.Read(ref reader, static (ref topic) => topic.ReadString()), string.Empty);

    public static void WriteNamed(ref WireWriter writer, Subscription named)
    {
        writer.WriteArrayHeader(named.Topics.Length);
        foreach (var topic in named.Topics)
        {
            writer.Write(topic);
        }
    }
}
