using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Batches;
using ClusterLog.Replication.Foundation;

namespace ClusterLog.Links.KafkaSources;

/// <summary>
/// Calls one Kafka broker. It connects on first use, after a failure and before its login expires, and pauses when the
/// broker throttles it. Thread safe: calls take turns. A failed call throws <see cref="SourceException"/>.
/// </summary>
[SuppressMessage("Usage", "CA2213", Justification = "The semaphore has no wait handle, and calls may still use it.")]
internal sealed class BrokerChannel(BrokerConnector connector, ListenAddress address) : IAsyncDisposable
{
    private const int ThrottleMsMax = 60_000;

    /// <summary>The part of a login's lifetime after which the connection is replaced.</summary>
    private const double LifetimeUsed = 0.8;

    private readonly SemaphoreSlim _turn = new(1);
    private readonly TimeProvider _time = connector.Context.Services.Time;
    private BrokerConnection? _connection;
    private (long At, long Ms) _login;
    private (long At, int Ms) _throttle;
    private bool _hasAnswered;
    private volatile bool _isDisposed;

    public ListenAddress Address => address;

    /// <summary>The connection of the last call, if that succeeded.</summary>
    public object? Connection => _connection;

    /// <summary>Whether an exception means that a connection is broken.</summary>
    public static bool IsFailure(Exception error) =>
        error is IOException or InvalidDataException or TimeoutException or SocketException or ObjectDisposedException;

    /// <summary>The highest version of a request that both sides have; -1 if there is none.</summary>
    public Task<short> VersionOfAsync<TRequest>(CancellationToken cancellationToken) =>
        UseAsync(static connection => Task.FromResult(connection.VersionOf(typeof(TRequest))), cancellationToken);

    /// <summary>Sends a request that is safe to repeat, in the highest version.</summary>
    /// <param name="throttleOf">Reads the response's throttle time.</param>
    public async Task<TResponse> AskAsync<TResponse>(
        object request, Func<TResponse, int> throttleOf, CancellationToken cancellationToken)
    {
        using var memory = new RecordMemory();
        var call = new Call(request, memory);
        var wasConnected = _connection is not null;
        try
        {
            return (await CallAsync(call, throttleOf, cancellationToken)).Response;
        }
        catch (SourceException error) when (wasConnected && error.InnerException is IOException)
        {
            // Brokers and load balancers close idle connections.
            return (await CallAsync(call, throttleOf, cancellationToken)).Response;
        }
    }

    /// <summary>Sends a request once.</summary>
    public Task<(TResponse Response, int Bytes)> CallAsync<TResponse>(
        Call call, Func<TResponse, int> throttleOf, CancellationToken cancellationToken) => UseAsync(
        async connection =>
        {
            var type = call.Request.GetType();
            var version = Math.Min(connection.VersionOf(type), call.VersionMax);
            if (version < 0)
            {
                throw new SourceException($"{address} does not support {type.Name} in any version that we have.");
            }

            var response = await connection.CallAsync<TResponse>(
                call.Request, version, call.Memory, call.Wait, cancellationToken);
            _throttle = (_time.GetTimestamp(), Math.Clamp(throttleOf(response), 0, ThrottleMsMax));
            _hasAnswered = true;
            return (response, connection.ResponseBytes);
        },
        cancellationToken);

    public ValueTask DisposeAsync()
    {
        _isDisposed = true;
        return CloseAsync();
    }

    private async Task<T> UseAsync<T>(Func<BrokerConnection, Task<T>> use, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return await use(await ConnectAsync(cancellationToken));
        }
        catch (OperationCanceledException)
        {
            await CloseAsync();
            throw;
        }
        catch (Exception error) when (IsFailure(error))
        {
            await CloseAsync();
            var needsLogin = !_hasAnswered && error is IOException && connector.Context.Definition.User.Length == 0;
            throw new SourceException(
                $"A request to {address} failed: {error.Message.TrimEnd('.')}."
                + (needsLogin ? " It may require a SASL login, and the link has no user." : ""),
                error);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<BrokerConnection> ConnectAsync(CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var pause = TimeSpan.FromMilliseconds(_throttle.Ms) - _time.GetElapsedTime(_throttle.At);
        if (_throttle.Ms > 0 && pause > TimeSpan.Zero)
        {
            await Task.Delay(pause, _time, cancellationToken);
        }

        if (_login.Ms > 0 && _time.GetElapsedTime(_login.At).TotalMilliseconds >= _login.Ms * LifetimeUsed)
        {
            await CloseAsync();
        }

        if (_connection is not { } connection)
        {
            var startedAt = _time.GetTimestamp();
            (connection, var lifetimeMs) = await connector.OpenAsync(address, cancellationToken);
            _login = (startedAt, lifetimeMs);
            Interlocked.Exchange(ref _connection, connection);
            ObjectDisposedException.ThrowIf(_isDisposed, this);
        }

        return connection;
    }

    private ValueTask CloseAsync() => Interlocked.Exchange(ref _connection, null)?.DisposeAsync() ?? default;

    /// <param name="Memory">Receives the response, whose record sets refer to it.</param>
    /// <param name="Wait">How long the request lets the broker wait.</param>
    internal sealed record Call(
        object Request, RecordMemory Memory, TimeSpan Wait = default, short VersionMax = short.MaxValue);
}
