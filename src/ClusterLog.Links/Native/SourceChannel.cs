using ClusterLog.Client;
using ClusterLog.Client.Connections;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Links.Native;

/// <summary>
/// One connection to a broker of the source, opened again after a failure. A call fails when the broker has been silent
/// for too long, and not while a large response still arrives. Thread safe.
/// </summary>
internal sealed class SourceChannel : IAsyncDisposable
{
    private static readonly TimeSpan ResponseTimeMax = TimeSpan.FromMinutes(30);
    private static readonly TimeSpan ThrottledTimeMax = TimeSpan.FromSeconds(5);

    private readonly ConnectionPool _pool;
    private readonly ISourceTransport? _transport;
    private long _receivedAt;
    private long _receivedBytes;

    /// <exception cref="SourceException">The link's settings are invalid.</exception>
    public SourceChannel(SourceContext context, SourceDialer dialer, BrokerAddress address)
    {
        (Address, Time) = (address, context.Services.Time);
        _pool = new(OptionsOf(context, dialer, OnReceived), NullLogger.Instance);
        _transport = context.OpenTransport?.Invoke(address.Host, address.Port);
    }

    public BrokerAddress Address { get; }

    public TimeProvider Time { get; init; }

    public long ReceivedBytes => _transport?.ReceivedBytes ?? Interlocked.Read(ref _receivedBytes);

    /// <summary>The connection of the last call. A new one may lead to a restarted broker.</summary>
    public object? Connection { get => _transport?.Connection ?? field; private set; }

    /// <summary>The options of a client that connects and logs in as the link.</summary>
    /// <exception cref="SourceException">The link's settings are invalid.</exception>
    public static ClusterLogClientOptions OptionsOf(SourceContext context, SourceDialer dialer, Action<int>? onReceived)
    {
        var link = context.Definition;
        if (link.Bootstrap.Count == 0 || (link.User.Length > 0 && context.Secrets.Password.Length == 0))
        {
            throw new SourceException($"Link '{link.Name}' lacks an address, or the password of its user.");
        }

        return new()
        {
            Bootstrap = link.Bootstrap,
            ClientName = $"clusterlog-link-{link.Name}",
            Tls = new() { Dialer = (host, port, token) => dialer.ConnectTransportAsync(host, port, onReceived, token) },
            Credentials = link.User.Length == 0 ? new() : new()
            {
                User = link.User,
                Password = context.Secrets.Password,
                Mechanism = Uses(SaslMechanisms.ScramSha512) ? ScramMechanism.Sha512 : ScramMechanism.Sha256,
                UsesPlain = Uses(SaslMechanisms.Plain),
            },
            ConnectTimeout = SourceDialer.SilenceMax,
            RequestTimeout = SourceDialer.SilenceMax,
            TimeProvider = context.Services.Time,
        };

        bool Uses(string mechanism) => link.Mechanism.Equals(mechanism, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The exception for the operator. Its text may come from the source.</summary>
    public static SourceException Explain(ClusterLogException error) =>
        new(PrintableText.ForError(error.Message)!, error);

    /// <param name="wait">How long the broker may hold the request.</param>
    /// <exception cref="SourceException">The call failed.</exception>
    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        TRequest request, TimeSpan wait, CancellationToken cancellationToken)
        where TRequest : IRequest<TRequest, TResponse>
        where TResponse : IWireFields<TResponse>
    {
        var silenceMax = wait + SourceDialer.SilenceMax;
        if (_transport is not null)
        {
            return await _transport.CallAsync<TRequest, TResponse>(request, silenceMax, cancellationToken);
        }

        var startedAt = Time.GetTimestamp();
        while (true)
        {
            TimeSpan pause;
            try
            {
                var connection = await ConnectAsync(cancellationToken);
                var response = connection.SendAsync<TRequest, TResponse>(request, ResponseTimeMax, cancellationToken);
                await WatchAsync(connection, response, silenceMax);
                return await response;
            }
            catch (ClusterLogException error)
            {
                // A quota at the source slows the link down, and is no failure.
                var isThrottled = error.Code is ErrorCode.QuotaExceeded or ErrorCode.TooManyRequests
                    && error.RetryAfter > TimeSpan.Zero
                    && Time.GetElapsedTime(startedAt) + error.RetryAfter < ThrottledTimeMax;
                pause = isThrottled ? error.RetryAfter : throw Explain(error);
            }

            await Task.Delay(pause, Time, cancellationToken);
        }
    }

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    private async Task<BrokerConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        var connection = await _pool.GetAsync(Address).WaitAsync(cancellationToken);
        Connection = connection;
        return connection.Serves<FetchSourceRequest>()
            ? connection
            : throw new SourceException(
                $"Broker {Address} runs ClusterLog {PrintableText.Shorten(connection.Handshake.ServerVersion)}, which "
                + "cannot be the source of a native link. Upgrade it, or link to its Kafka listener with --kafka.");
    }

    private async Task WatchAsync(BrokerConnection connection, Task response, TimeSpan silenceMax)
    {
        var sentAt = Time.GetTimestamp();
        while (!response.IsCompleted)
        {
            var left = silenceMax - Time.GetElapsedTime(Math.Max(sentAt, Interlocked.Read(ref _receivedAt)));
            if (left <= TimeSpan.Zero)
            {
                var silence = HumanFormat.ExactDuration(silenceMax);
                connection.Close(new(ErrorCode.RequestTimedOut, $"Broker {Address} has sent nothing for {silence}."));
                return;
            }

            await response.WaitAsync(left, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void OnReceived(int bytes)
    {
        Interlocked.Exchange(ref _receivedAt, Time.GetTimestamp());
        Interlocked.Add(ref _receivedBytes, bytes);
    }
}
