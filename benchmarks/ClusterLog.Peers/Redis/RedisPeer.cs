using System.Globalization;
using System.Text;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.Redis;

/// <summary>
/// Redis streams on one master, to which replicas are attached: a partition is a key. Commands are pipelined.
/// </summary>
/// <param name="port">The master's.</param>
/// <param name="waitsFor">
/// How many replicas must have a record before it counts (<c>WAIT</c>); 0 for none: the master's answer is the acknowledgement.
/// </param>
internal sealed class RedisPeer(int port, int waitsFor) : IPeer
{
    /// <inheritdoc/>
    public Task CreateAsync(int partitions) => Task.Run(() => Create(partitions));

    private void Create(int partitions)
    {
        using var wire = new Wire(port);
        wire.Write("FLUSHALL SYNC\r\n"u8);
        wire.Send();
        while (!TryReadAnswer(wire))
        {
            wire.Fill();
        }
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) =>
        new RedisPublisher(port, waitsFor, partitions, flight);

    /// <inheritdoc/>
    public Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        Subscribe(partitions, onRecord);
        return Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private void Subscribe(int partitions, RecordHandler onRecord) => RedisSubscriber.Start(port, partitions, onRecord);

    /// <summary>The key of a partition.</summary>
    public static string Key(int partition) => string.Create(CultureInfo.InvariantCulture, $"p{partition}");

    /// <summary>A bulk string, as commands consist of them.</summary>
    public static string Bulk(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"${Encoding.UTF8.GetByteCount(text)}\r\n{text}\r\n");

    private static bool TryReadAnswer(Wire wire)
    {
        var reader = new RespReader(wire.Received);
        return reader.TryRead(out _, out _, out _);
    }
}
