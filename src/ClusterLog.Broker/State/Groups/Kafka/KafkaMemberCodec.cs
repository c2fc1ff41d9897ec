using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Groups.Kafka;

/// <summary>Encodes a <see cref="KafkaMember"/>. Its kind is the member's group protocol.</summary>
[CommandFamily(typeof(KafkaMember), "a Kafka member")]
internal static partial class KafkaMemberCodec;
