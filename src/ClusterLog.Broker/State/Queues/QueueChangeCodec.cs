using ClusterLog.Protocol.Serialization;

namespace ClusterLog.Broker.State.Queues;

/// <summary>The changes of a <see cref="QueueCommand"/>. Each <see cref="QueueChange"/> declares its kind.</summary>
[CommandFamily(typeof(QueueChange), "a queue change")]
internal static partial class QueueChangeCodec;
