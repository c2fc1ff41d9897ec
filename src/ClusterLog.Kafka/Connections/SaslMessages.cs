using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Connections;

[Api(17, 0, 1)]
internal sealed record SaslHandshakeRequest(string Mechanism);

internal sealed record SaslHandshakeResponse(KafkaError Error, string[] Mechanisms);

[Api(36, 0, 2, Flexible = 2)]
internal sealed record SaslAuthenticateRequest(byte[] Token);

internal sealed record SaslAuthenticateResponse(KafkaError Error, string? Message, byte[] Token, [Since(1)] long SessionLifetimeMs);
