using System.Security.Authentication;
using System.Text;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Batches;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.KafkaSources;

/// <summary>Opens a link's connections to Kafka brokers, and logs in. Thread safe.</summary>
internal sealed class BrokerConnector(SourceContext context)
{
    private readonly SourceDialer _dialer = new(context);
    private readonly ScramPassword _sha256 = new(ScramMechanism.Sha256, context.Secrets.Password);
    private readonly ScramPassword _sha512 = new(ScramMechanism.Sha512, context.Secrets.Password);
    private readonly AccessTokens _tokens = new(context);
    private volatile string? _lastAccepted;

    public SourceContext Context => context;

    /// <returns>The connection, and for how many milliseconds its login is valid; 0 for no limit.</returns>
    /// <exception cref="SourceException">The connection, the greeting or the login failed.</exception>
    public async Task<(BrokerConnection Connection, long LifetimeMs)> OpenAsync(
        ListenAddress address, CancellationToken cancellationToken)
    {
        if (context.Definition.User.Length == 0)
        {
            return (await GreetAsync(address, cancellationToken), 0);
        }

        // A broker closes the connection after a failed login, and a user may have only one SCRAM variant.
        var refusals = new List<string>();
        string[]? offered = null;
        foreach (var mechanism in Candidates().Where(mechanism => offered?.Contains(mechanism) != false))
        {
            // Before connecting, so that a slow token endpoint does not use up the broker's time for a login.
            var token = mechanism == SaslMechanisms.OAuthBearer ? await _tokens.GetAsync(cancellationToken) : null;
            var connection = await GreetAsync(address, cancellationToken);
            try
            {
                var handshake = await AskAsync<SaslHandshakeResponse>(
                    connection, new SaslHandshakeRequest(mechanism), cancellationToken);
                offered = handshake.Mechanisms;
                if (handshake.Error == KafkaError.None)
                {
                    var lifetimeMs = await LogInAsync(connection, mechanism, token, cancellationToken);
                    (var accepted, connection, _lastAccepted) = (connection, null, mechanism);
                    return (accepted, lifetimeMs);
                }
            }
            catch (KafkaErrorException error)
            {
                refusals.Add($"{mechanism}: {KafkaErrorText.Of(error.Error, error.Message)}");
            }
            catch (Exception error) when (error is AuthenticationException || BrokerChannel.IsFailure(error))
            {
                throw new SourceException(
                    $"The {mechanism} login at {address} failed: {error.Message.TrimEnd('.')}.", error);
            }
            finally
            {
                await (connection?.DisposeAsync() ?? default);
            }
        }

        throw new SourceException(Explain(address, offered ?? [], refusals));
    }

    private static async Task<TResponse> AskAsync<TResponse>(
        BrokerConnection connection, object request, CancellationToken cancellationToken)
    {
        using var memory = new RecordMemory();
        var version = connection.VersionOf(request.GetType());
        return version < 0
            ? throw new InvalidDataException("it does not support SASL")
            : await connection.CallAsync<TResponse>(request, version, memory, TimeSpan.Zero, cancellationToken);
    }

    private IEnumerable<string> Candidates()
    {
        string[] candidates = context.Definition switch
        {
            { Mechanism: { Length: > 0 } chosen } => [chosen.ToUpperInvariant()],
            { UsesTls: true } => [SaslMechanisms.ScramSha512, SaslMechanisms.ScramSha256, SaslMechanisms.Plain],
            _ => [SaslMechanisms.ScramSha512, SaslMechanisms.ScramSha256],
        };
        return candidates.OrderBy(mechanism => mechanism != _lastAccepted);
    }

    private async Task<BrokerConnection> GreetAsync(ListenAddress address, CancellationToken cancellationToken)
    {
        var stream = await _dialer.ConnectAsync(address.Host, address.Port, cancellationToken);
        var connection = new BrokerConnection(stream, context.Services.Time);
        try
        {
            await connection.NegotiateAsync(cancellationToken);
            return connection;
        }
        catch (Exception error)
        {
            await connection.DisposeAsync();
            if (!BrokerChannel.IsFailure(error))
            {
                throw;
            }

            var tls = context.Definition.UsesTls ? "a client certificate" : "TLS";
            throw new SourceException(
                $"{address} did not answer as a Kafka broker: {error.Message.TrimEnd('.')}. Check whether it requires "
                + $"{tls}. If it is the native port of a ClusterLog broker, use the ClusterLog protocol.",
                error);
        }
    }

    private async Task<long> LogInAsync(
        BrokerConnection connection, string mechanism, string? token, CancellationToken cancellationToken)
    {
        var user = context.Definition.User;
        if (mechanism == SaslMechanisms.Plain)
        {
            return (await StepAsync($"\0{user}\0{context.Secrets.Password}")).SessionLifetimeMs;
        }

        if (token is not null)
        {
            // Kafka refuses a token with a challenge that explains why (RFC 7628, section 3.2.2).
            var extensions = context.Definition.SaslExtensions.Split(',', StringSplitOptions.RemoveEmptyEntries);
            var answer = await StepAsync(SaslText.FormatBearer(token, extensions));
            return answer.Token.Length == 0
                ? answer.SessionLifetimeMs
                : throw new KafkaErrorException(KafkaError.SaslAuthenticationFailed, SaslText.Decode(answer.Token));
        }

        var password = mechanism == SaslMechanisms.ScramSha256 ? _sha256 : _sha512;
        var scram = new ScramClient(user, password, Scram.NewNonce()) { ProvesNormalized = false };
        var first = await StepAsync(scram.First);
        var final = await StepAsync(scram.Prove(SaslText.Decode(first.Token)));
        scram.Verify(SaslText.Decode(final.Token));
        return final.SessionLifetimeMs;

        async Task<SaslAuthenticateResponse> StepAsync(string message)
        {
            var request = new SaslAuthenticateRequest(Encoding.UTF8.GetBytes(message));
            var response = await AskAsync<SaslAuthenticateResponse>(connection, request, cancellationToken);
            return response.Error == KafkaError.None
                ? response
                : throw new KafkaErrorException(response.Error, response.Message ?? "");
        }
    }

    private string Explain(ListenAddress address, string[] offered, List<string> refusals)
    {
        if (offered.Length == 0 && refusals.Count == 0)
        {
            return $"{address} does not use SASL. Remove the link's user, or use the port of a SASL listener.";
        }

        var problem = refusals.Count > 0
            ? $"refused the login of '{KafkaErrorText.Printable(context.Definition.User)}'. "
                + string.Join("; ", refusals)
            : $"offers only these SASL mechanisms: {KafkaErrorText.Printable(string.Join(", ", offered))}";
        var skippedPlain = context.Definition is { UsesTls: false, Mechanism: "" }
            && offered.Contains(SaslMechanisms.Plain);
        return $"{address} {problem}."
            + (skippedPlain ? " Without TLS, PLAIN is used only if the link names that mechanism." : "");
    }
}
