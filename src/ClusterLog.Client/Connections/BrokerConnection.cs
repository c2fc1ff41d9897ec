using System.Net.Security;
using System.Net.Sockets;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Text;
using ClusterLog.Protocol.Transports;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Client.Connections;

/// <summary>
/// One pipelined connection to a broker: any thread adds requests, one loop writes them in that order with few writes,
/// one loop reads the answers. When it breaks, or an answer is late, every request without an answer fails with an
/// unknown outcome, and the connection stays closed.
/// </summary>
internal sealed partial class BrokerConnection : IAsyncDisposable
{
    // Deadlines are looked at this often, so an answer may be this much later than its limit.
    private static readonly TimeSpan DeadlineCheckInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly ClusterLogClientOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ConnectionTransport _transport;
    private readonly ITimer _deadlineTimer;
    private readonly Task _run;
    private Task _renewing = Task.CompletedTask;
    private HandshakeResponse? _handshake;
    private ClusterLogException? _closeReason;

    private BrokerConnection(BrokerAddress address, ConnectionTransport transport, ClusterLogClientOptions options, ILogger logger)
    {
        Address = address;
        _options = options;
        _time = options.TimeProvider;
        _logger = logger;
        _transport = transport;
        _deadlineTimer = _time.CreateTimer(
            static state => ((BrokerConnection)state!).CheckDeadlines(), this, DeadlineCheckInterval, DeadlineCheckInterval);

        // Last: it may have come to its end before this thread goes on.
        _run = RunAsync();
    }

    /// <summary>Where it goes to.</summary>
    public BrokerAddress Address { get; }

    /// <summary>What the broker said of itself.</summary>
    public HandshakeResponse Handshake => _handshake ?? throw new InvalidOperationException("No handshake yet.");

    public bool IsEncrypted => _transport.Input is SslStream;

    /// <summary>Whether it can take no more requests.</summary>
    public bool IsClosed => CloseReason is not null;

    /// <summary>Why it was closed; null while it is open.</summary>
    public ClusterLogException? CloseReason => Volatile.Read(ref _closeReason);

    /// <summary>Connects and shakes hands, within the connect timeout.</summary>
    /// <param name="slow">Called if the address accepted the connection, but the time ran out after that.</param>
    public static async Task<BrokerConnection> ConnectAsync(
        BrokerAddress address,
        ClusterLogClientOptions options,
        ClientLogin login,
        ILogger logger,
        Action slow,
        CancellationToken cancellationToken)
    {
        var isAccepted = false;
        using var timeout = new CancellationTokenSource(options.ConnectTimeout, options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var connecting = options.Tls.Dialer?.Invoke(address.Host, address.Port, either.Token)
                ?? ConnectionTransport.ConnectAsync(address.Host, address.Port, layer: null, either.Token);
            var transport = await connecting.ConfigureAwait(false);
            isAccepted = true;
            return await OpenAsync(transport, address, options, login, logger, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            if (isAccepted)
            {
                slow();
            }

            var limit = HumanFormat.ExactDuration(options.ConnectTimeout);
            throw Unreachable(address, $"it did not answer within {limit}", new TimeoutException());
        }
        catch (TlsException error) when (error.IsPermanent)
        {
            throw new ClusterLogException(ErrorCode.AuthenticationFailed, $"Cannot use TLS with broker {address}: {error.Message}.", error);
        }
        catch (Exception error) when (error is SocketException or IOException)
        {
            throw Unreachable(address, error.Message, error);
        }
    }

    /// <summary>Ends the connection for this reason; requests without an answer fail with it.</summary>
    public void Close(ClusterLogException reason)
    {
        if (Interlocked.CompareExchange(ref _closeReason, reason, null) is null)
        {
            _closing.Cancel();
        }
    }

    /// <summary>Closes the connection and waits until its loops have ended and every request has been settled.</summary>
    public async ValueTask DisposeAsync()
    {
        Close(new ClusterLogException(ErrorCode.ShuttingDown, $"The connection to broker {Address} was closed."));
        await _run.ConfigureAwait(false);
        await _renewing.ConfigureAwait(false);
    }

    private static async Task<BrokerConnection> OpenAsync(
        ConnectionTransport transport,
        BrokerAddress address,
        ClusterLogClientOptions options,
        ClientLogin login,
        ILogger logger,
        CancellationToken cancellationToken)
    {
        try
        {
            // A dialer adds its own layer.
            if (options.Tls.Dialer is null && options.Layer is { } layer)
            {
                await transport.AddLayerAsync(layer, address.Host, cancellationToken).ConfigureAwait(false);
            }

            // After connecting: on Unix, .NET opens a new socket for each address of a host and cannot carry over every option.
            NoticeGoneHosts(transport.Socket);
        }
        catch (Exception)
        {
            await transport.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        var connection = new BrokerConnection(address, transport, options, logger);
        try
        {
            await connection.OpenAsync(login, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch (ClusterLogException error) when (error.IsOutcomeUnknown)
        {
            // No request of a caller has been sent yet, so the caller may try another broker.
            await connection.DisposeAsync().ConfigureAwait(false);
            throw new ClusterLogException(error.Code, error.Message, error.InnerException)
            {
                IsTransient = error.IsTransient,
                IsOutcomeUnknown = false,
                IsUnanswered = error.IsUnanswered,
            };
        }
        catch (Exception)
        {
            await connection.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// A host that is gone without a word ends no connection. Who only waits for an answer would wait in vain for minutes: now the
    /// system asks it after 15 s of silence, and gives up after 15 more.
    /// </summary>
    private static void NoticeGoneHosts(Socket socket)
    {
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        try
        {
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 15);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 5);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        }
        catch (SocketException error) when (error.SocketErrorCode is SocketError.ProtocolOption or SocketError.InvalidArgument)
        {
            // This system cannot tune keepalive. Its defaults and the request timeouts still apply.
        }
    }

    private static ClusterLogException Unreachable(BrokerAddress address, string why, Exception? inner) =>
        new(ErrorCode.LeaderNotAvailable, $"Broker {address} cannot be reached: {why}.", inner) { IsUnanswered = true };

    private async Task OpenAsync(ClientLogin login, CancellationToken cancellationToken)
    {
        await ShakeHandsAsync(cancellationToken).ConfigureAwait(false);
        if (await login.LogInAsync(this, cancellationToken).ConfigureAwait(false) is { } lifetime)
        {
            _renewing = RunLoopAsync(closing => login.RenewAsync(this, lifetime, closing));
        }

        if (Handshake.NeedsLogin)
        {
            await ShakeHandsAsync(cancellationToken).ConfigureAwait(false);
        }

        _openingResponseCount = ResponseCount;
        CheckPath();
        ConnectionLog.Connected(_logger, Address, Handshake.BrokerId, Handshake.ServerVersion);
    }

    private async Task ShakeHandsAsync(CancellationToken cancellationToken)
    {
        var version = typeof(BrokerConnection).Assembly.GetName().Version?.ToString(3) ?? "0";
        var hello = new HandshakeRequest(_options.ClientName, version)
        {
            WantsIds = true,
            ResponseBytesMax = _options.ResponseBytesMax,
            ReadsKafkaBatches = true,
        };

        // The token ends the wait first, so that a slow handshake is always reported in the same way.
        _handshake = await SendAsync<HandshakeRequest, HandshakeResponse>(
            hello, 2 * _options.ConnectTimeout, cancellationToken).ConfigureAwait(false);
        _takesProduceMany = Serves<ProduceManyRequest>();
        _takesTraces = _handshake.Apis.Any(static range =>
            range is { Api: ApiKey.Traced, VersionMin: <= ApiRegistry.TracedVersion, VersionMax: >= ApiRegistry.TracedVersion });
    }

    private async Task RunAsync()
    {
        // Who connects does not wait for the loops.
        await Task.Yield();
        var writing = RunLoopAsync(ProcessWritesAsync);
        var reading = RunLoopAsync(ProcessReadsAsync);
        await Task.WhenAll(writing, reading).ConfigureAwait(false);

        // The last of them may have ended on a thread that it was lent.
        await Handoff.ToPool();
        await _deadlineTimer.DisposeAsync().ConfigureAwait(false);
        await _transport.DisposeAsync().ConfigureAwait(false);
        FailAll();
        _closing.Dispose();
        ConnectionLog.Closed(_logger, Address, _closeReason!.Message);
    }

    private async Task RunLoopAsync(Func<CancellationToken, Task> process)
    {
        try
        {
            await process(_closing.Token).ConfigureAwait(false);
            Close(Lost("the broker closed it", null));
        }
        catch (OperationCanceledException)
        {
            // Only Close cancels, and it has noted its reason.
        }
        catch (ClusterLogException error)
        {
            Close(error);
        }
        catch (Exception error)
        {
            // Mostly the socket's. Whatever else it is, requests must not wait for a loop that has ended.
            Close(Lost(error.Message, error));
        }
    }

    private ClusterLogException Lost(string why, Exception? inner) => new(
        ErrorCode.RequestTimedOut,
        $"The connection to broker {Address} was lost before the response arrived: {why.TrimEnd('.')}.",
        inner)
    {
        IsUnanswered = true,
    };
}
