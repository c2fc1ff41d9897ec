using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Chaos.Network;

/// <summary>
/// Stands before one of a broker's listeners, at the address that the broker advertises, and carries each connection over the
/// links between the two parties. Ends all connections when it is disposed.
/// </summary>
internal sealed class Proxy : IAsyncDisposable
{
    // Linux: the first byte of TCP_INFO is the connection's state, which a close from the other side changes at once.
    private const int TcpLevel = 6;
    private const int TcpInfo = 11;
    private const byte TcpEstablished = 1;

    private readonly Socket _listener = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<Task, bool> _connections = new();
    private readonly IPEndPoint _target;
    private readonly Func<int?, (Link There, Link Back)> _links;
    private readonly bool _isForBrokers;
    private readonly Task _accepting;

    /// <param name="listen">Where others connect; port 0: one that the system picks.</param>
    /// <param name="target">Where the broker listens.</param>
    /// <param name="isForBrokers">Those who connect say at first which broker they are; else they are clients.</param>
    /// <param name="links">From such a broker, or from clients (null), to this broker, and back.</param>
    public Proxy(IPEndPoint listen, IPEndPoint target, bool isForBrokers, Func<int?, (Link There, Link Back)> links)
    {
        (_target, _isForBrokers, _links) = (target, isForBrokers, links);
        _listener.Bind(listen);
        _listener.Listen();
        Address = (IPEndPoint)_listener.LocalEndPoint!;
        _accepting = AcceptAsync();
    }

    public IPEndPoint Address { get; }

    /// <summary>Maps the source port of a TLS connection to the broker that opened it.</summary>
    public Func<int, int?>? FindTlsCaller { get; init; }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        await Task.WhenAll(_connections.Keys);
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        while (!_stopping.IsCancellationRequested)
        {
            try
            {
                var connection = RunAsync(await _listener.AcceptAsync(_stopping.Token));
                _connections[connection] = true;
                _ = connection.ContinueWith(done => _connections.TryRemove(done, out _), TaskScheduler.Default);
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException)
            {
                // One who was gone before he was accepted, or the end.
            }
        }
    }

    private async Task RunAsync(Socket caller)
    {
        using var target = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token);
        caller.NoDelay = true;
        try
        {
            await ProcessAsync(caller, target, ending);
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or InvalidDataException)
        {
            // Closed like this, both sides see a reset.
            caller.LingerState = target.LingerState = new LingerOption(true, 0);
        }
        finally
        {
            caller.Dispose();
        }
    }

    private async Task ProcessAsync(Socket caller, Socket target, CancellationTokenSource ending)
    {
        var (id, first) = _isForBrokers ? await HearAsync(caller, ending.Token) : (null, default);
        var (there, back) = _links(id);
        await there.OpenAsync(ending.Token);
        await back.OpenAsync(ending.Token);
        if (HasLeft(caller))
        {
            return;
        }

        await target.ConnectAsync(_target, ending.Token);
        Task[] pumps =
        [
            new Pump(caller, target, there, _isForBrokers).RunAsync(first, ending.Token),
            new Pump(target, caller, back, _isForBrokers).RunAsync(default, ending.Token),
        ];
        try
        {
            await await Task.WhenAny(pumps);
            await Task.WhenAll(pumps);
        }
        catch (SocketException)
        {
            await ending.CancelAsync();
            await Task.WhenAll(pumps);
        }
    }

    // Who waited behind a cut and gave up has not connected: nothing that he sent may come through later.
    private static bool HasLeft(Socket caller)
    {
        Span<byte> state = stackalloc byte[1];
        _ = caller.GetRawSocketOption(TcpLevel, TcpInfo, state);
        return state[0] != TcpEstablished;
    }

    private async Task<(int? Caller, ReadOnlyMemory<byte> First)> HearAsync(
        Socket caller, CancellationToken cancellationToken)
    {
        var bytes = new byte[Caller.FrameBytesMax];
        for (var count = 0; count < bytes.Length;)
        {
            var received = await caller.ReceiveAsync(bytes.AsMemory(count), cancellationToken);
            if (received == 0)
            {
                throw new SocketException((int)SocketError.ConnectionReset);
            }

            count += received;
            if (Caller.IsTls(bytes.AsSpan(0, count)))
            {
                var owner = FindTlsCaller?.Invoke(((IPEndPoint)caller.RemoteEndPoint!).Port);
                return (owner ?? throw new InvalidDataException("No running broker holds this connection."), bytes.AsMemory(0, count));
            }

            if (Caller.Read(bytes.AsSpan(0, count)) is { } id)
            {
                return (id, bytes.AsMemory(0, count));
            }
        }

        throw new InvalidDataException("A first frame longer than any broker takes.");
    }
}
