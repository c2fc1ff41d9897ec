using System.Buffers;
using System.Collections.Concurrent;
using System.Security.Authentication;
using System.Text;
using ClusterLog.Client.Foundation;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Sasl;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Connections;

/// <summary>Logs in the connections of one client and renews their tokens. Thread safe.</summary>
internal sealed class ClientLogin(ClusterLogClientOptions options, ILogger logger, CancellationToken disposed)
{
    /// <summary>Keeps a client with an old password below the broker's failure limit, which clients with the new one share.</summary>
    private static readonly TimeSpan RejectionLifetime = TimeSpan.FromSeconds(5);

    private const double RenewalDelayMsMin = 250;
    private const double RenewalDelayMsMax = 24 * 3600 * 1000;

    private readonly SecretSource _secret = new(options.Credentials, new(options, disposed));
    private readonly ConcurrentDictionary<BrokerAddress, (ScramPassword Password, long Until, string Message)> _rejections = new();
    private ScramPassword? _password;

    /// <summary>Returns the time until a token expires, or null if there is nothing to renew.</summary>
    public async Task<TimeSpan?> LogInAsync(BrokerConnection connection, CancellationToken cancellationToken)
    {
        try
        {
            if (options.Credentials.HasToken)
            {
                return await SendTokenAsync(connection, cancellationToken).ConfigureAwait(false);
            }

            if (options.Credentials.User is { Length: > 0 } user)
            {
                await ProvePasswordAsync(connection, user, cancellationToken).ConfigureAwait(false);
            }
            else if (options.Credentials.IssueTicket is { } issue)
            {
                await StartAsync(connection, SaslMechanisms.Ticket, issue(), cancellationToken).ConfigureAwait(false);
            }
            else if (connection.Handshake.NeedsLogin)
            {
                // The broker says whether a certificate is missing or names no user.
                await SendAsync(connection, SaslMechanisms.External, string.Empty, cancellationToken).ConfigureAwait(false);
            }

            return null;
        }
        catch (AuthenticationException error)
        {
            throw new ClusterLogException(ErrorCode.AuthenticationFailed, $"Cannot log in to broker {connection.Address}: {error.Message}.", error);
        }
    }

    /// <summary>Renews a token on the open connection until cancelled. Requests continue meanwhile.</summary>
    public async Task RenewAsync(BrokerConnection connection, TimeSpan lifetime, CancellationToken closing)
    {
        var time = options.TimeProvider;
        var since = time.GetTimestamp();
        while (true)
        {
            var delayMs = Math.Clamp((lifetime - time.GetElapsedTime(since)).TotalMilliseconds / 2, RenewalDelayMsMin, RenewalDelayMsMax);
            await Task.Delay(TimeSpan.FromMilliseconds(delayMs), time, closing).ConfigureAwait(false);
            using var timeout = new CancellationTokenSource(options.RequestTimeout, time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, closing);
            try
            {
                lifetime = await LogInAsync(connection, either.Token).ConfigureAwait(false) ?? lifetime;
                since = time.GetTimestamp();
            }
            catch (Exception error) when (error is ClusterLogException or OperationCanceledException && !connection.IsClosed)
            {
                ConnectionLog.RenewalFailed(logger, connection.Address, error.Message);
            }
        }
    }

    private async Task<TimeSpan?> SendTokenAsync(BrokerConnection connection, CancellationToken cancellationToken)
    {
        if (!connection.IsEncrypted)
        {
            throw new AuthenticationException("a token is only sent over TLS, and TLS is not configured");
        }

        var message = SaslText.FormatBearer(await _secret.GetAsync(cancellationToken).ConfigureAwait(false));
        var answer = await StartAsync(connection, SaslMechanisms.OAuthBearer, message, cancellationToken).ConfigureAwait(false);
        return answer is { LifetimeMs: > 0 } ? TimeSpan.FromMilliseconds(Math.Min(answer.LifetimeMs, 2 * RenewalDelayMsMax)) : null;
    }

    private async Task ProvePasswordAsync(BrokerConnection connection, string user, CancellationToken cancellationToken)
    {
        var (mechanism, text) = (options.Credentials.Mechanism, await _secret.GetAsync(cancellationToken).ConfigureAwait(false));
        if (_rejections.TryGetValue(connection.Address, out var last) && last.Password.Is(text) && options.TimeProvider.GetTimestamp() < last.Until)
        {
            throw new ClusterLogException(ErrorCode.AuthenticationFailed, last.Message);
        }

        var password = _password is { } cached && cached.Is(text) ? cached : _password = new ScramPassword(mechanism, text);
        var scram = new ScramClient(user, password, Scram.NewNonce());
        try
        {
            if (options.Credentials.UsesPlain)
            {
                var message = connection.IsEncrypted
                    ? $"\0{user}\0{text}"
                    : throw new AuthenticationException("PLAIN is only used over TLS, and TLS is not configured");
                await StartAsync(connection, SaslMechanisms.Plain, message, cancellationToken).ConfigureAwait(false);
                return;
            }

            if (await StartAsync(connection, SaslMechanisms.NameOf(mechanism), scram.First, cancellationToken).ConfigureAwait(false) is { } first)
            {
                var proof = scram.Prove(SaslText.Decode(first.Data.ToArray()));
                var final = await SendAsync(connection, string.Empty, proof, cancellationToken).ConfigureAwait(false);
                scram.Verify(SaslText.Decode(final.Data.ToArray()));
            }
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.AuthenticationFailed)
        {
            _rejections[connection.Address] = (password, options.TimeProvider.GetTimestampIn(RejectionLifetime), error.Message);
            throw;
        }
    }

    /// <summary>Null if the broker has no authentication, so that clients can be given credentials before their cluster is converted.</summary>
    private async Task<AuthenticateResponse?> StartAsync(BrokerConnection connection, string mechanism, string message, CancellationToken cancellationToken)
    {
        try
        {
            return await SendAsync(connection, mechanism, message, cancellationToken).ConfigureAwait(false);
        }
        catch (ClusterLogException error) when (error.Code == ErrorCode.UnknownApi)
        {
            ConnectionLog.CredentialsIgnored(logger, connection.Address);
            return null;
        }
    }

    private Task<AuthenticateResponse> SendAsync(BrokerConnection connection, string mechanism, string message, CancellationToken cancellationToken) =>
        connection.SendAsync<AuthenticateRequest, AuthenticateResponse>(
            new(mechanism, new(Encoding.UTF8.GetBytes(message))), options.RequestTimeout, cancellationToken);
}
