using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Connections;

/// <summary>The result of one item of a request. The value is the default unless the error is None.</summary>
internal readonly record struct Outcome<T>(KafkaError Error, string? Message, T? Value);
