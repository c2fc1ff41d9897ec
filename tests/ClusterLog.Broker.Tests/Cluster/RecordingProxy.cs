using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace ClusterLog.Broker.Tests.Cluster;

/// <summary>Forwards loopback connections to a port and records their bytes.</summary>
internal sealed class RecordingProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _accepting;

    public RecordingProxy(int targetPort)
    {
        _listener.Start();
        _accepting = AcceptAsync(targetPort);
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>One capture per connection and direction; complete after disposal.</summary>
    public ConcurrentQueue<byte[]> Captures { get; } = [];

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting;
        _listener.Dispose();
        _stopping.Dispose();
    }

    private async Task AcceptAsync(int targetPort)
    {
        var connections = new List<Task>();
        try
        {
            while (true)
            {
                connections.Add(ForwardAsync(await _listener.AcceptSocketAsync(_stopping.Token), targetPort));
            }
        }
        catch (OperationCanceledException)
        {
            // Connections end by being refused, reset or cancelled.
            await Task.WhenAll(connections).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ForwardAsync(Socket accepted, int targetPort)
    {
        using var caller = accepted;
        using var target = new Socket(SocketType.Stream, ProtocolType.Tcp);
        caller.NoDelay = target.NoDelay = true;
        await target.ConnectAsync(IPAddress.Loopback, targetPort, _stopping.Token);
        await Task.WhenAll(CopyAsync(caller, target), CopyAsync(target, caller));
    }

    private async Task CopyAsync(Socket from, Socket to)
    {
        using var capture = new MemoryStream();
        var buffer = new byte[64 << 10];
        try
        {
            while (await from.ReceiveAsync(buffer, _stopping.Token) is > 0 and var count)
            {
                capture.Write(buffer, 0, count);
                await to.SendAsync(buffer.AsMemory(0, count), _stopping.Token);
            }
        }
        finally
        {
            Captures.Enqueue(capture.ToArray());
            to.Shutdown(SocketShutdown.Send);
        }
    }
}
