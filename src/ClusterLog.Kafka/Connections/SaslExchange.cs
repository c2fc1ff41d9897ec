using ClusterLog.Kafka.Wire;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Text;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Kafka.Connections;

/// <summary>Passes one connection's SASL messages to its login session. A client may log in again before its token expires.</summary>
internal sealed class SaslExchange
{
    private static readonly string[] Mechanisms =
        [SaslMechanisms.ScramSha256, SaslMechanisms.ScramSha512, SaslMechanisms.Plain, SaslMechanisms.OAuthBearer];

    // Null outside an exchange, and empty after its first step.
    private string? _mechanism;

    /// <summary>After a version 0 handshake, frames are bare tokens until the exchange ends.</summary>
    public bool IsUnframed { get; private set; }

    public SaslHandshakeResponse Begin(KafkaRequest request, string mechanism)
    {
        var enabled = request.Connection.Login is null ? [] : Mechanisms;
        if (!enabled.Contains(mechanism))
        {
            request.CloseReason = "The client's SASL mechanism is not supported, or authentication is off.";
            return new(KafkaError.UnsupportedSaslMechanism, enabled);
        }

        (_mechanism, IsUnframed) = (mechanism, request.Version == 0);
        return new(KafkaError.None, enabled);
    }

    /// <exception cref="BrokerException">A transient failure. It must not be answered: clients treat every error here as fatal.</exception>
    public async Task<SaslAuthenticateResponse> StepAsync(KafkaRequest request, byte[] token)
    {
        if (_mechanism is null)
        {
            return new(KafkaError.IllegalSaslState, request.CloseReason = "SaslHandshake must come first.", [], 0);
        }

        try
        {
            var (reply, principal) = await request.Connection.Login!.StepAsync(_mechanism, token);
            (_mechanism, IsUnframed) = principal is null ? (string.Empty, IsUnframed) : (null, false);
            var lifetime = principal?.ExpiresAt - request.Services.Time.GetUtcNow();
            return new(KafkaError.None, null, reply, lifetime is { } left ? Math.Max(1, (long)left.TotalMilliseconds) : 0);
        }
        catch (BrokerException error) when (!error.IsTransient && !IsUnframed)
        {
            request.CloseReason = PrintableText.ForError(error.Message);
            return new(KafkaError.SaslAuthenticationFailed, request.CloseReason, [], 0);
        }
    }

    public async Task<byte[]> StepUnframedAsync(KafkaRequest request) => (await StepAsync(request, request.Frame.ToArray())).Token;
}
