using ClusterLog.Protocol.Serialization;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>
/// A member of a share group (KIP-932). It gets every partition of its topics, so no assignment is stored. Needs
/// <see cref="FeatureLevel.KafkaTools"/>.
/// </summary>
/// <param name="SubscribedAt">The version of the metadata when the member last changed its topics.</param>
[Command(5)]
internal sealed partial record ShareMember(long SubscribedAt) : KafkaMember(RebalanceMs: 0)
{
    public override long SizeBytes => GroupSizes.Member;
}
