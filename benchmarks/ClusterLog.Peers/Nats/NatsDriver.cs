using System.Globalization;
using System.Text;
using System.Text.Json;
using ClusterLog.Peers.Load;

namespace ClusterLog.Peers.Nats;

/// <summary>
/// A minimal client for NATS JetStream. A partition is a stream on three servers, published and read at its leader,
/// which spares the servers a hop.
/// </summary>
internal sealed class NatsDriver(int[] ports, int replicas) : IPeer
{
    /// <inheritdoc/>
    public Task CreateAsync(int partitions) => Task.Run(() => Create(partitions));

    private void Create(int partitions)
    {
        var connection = new NatsWire(ports[0]);
        var names = connection.Request("$JS.API.STREAM.NAMES", "{}");
        if (names.TryGetProperty("streams", out var streams) && streams.ValueKind == JsonValueKind.Array)
        {
            foreach (var stream in streams.EnumerateArray())
            {
                Check(connection.Request($"$JS.API.STREAM.DELETE.{stream}", ""));
            }
        }

        for (var i = 0; i < partitions; i++)
        {
            Check(connection.Request($"$JS.API.STREAM.CREATE.{Name(i)}", string.Create(
                CultureInfo.InvariantCulture,
                $$"""
                {"name":"{{Name(i)}}","subjects":["{{Name(i)}}"],"num_replicas":{{replicas}},
                "storage":"file","retention":"limits",
                "max_consumers":-1,"max_msgs":-1,"max_bytes":-1,"max_age":0,"duplicate_window":0,"discard":"old"}
                """)));
        }

        connection.Wire.Dispose();
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) =>
        new NatsPublisher(ConnectToLeaders(partitions), flight);

    /// <inheritdoc/>
    public Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        Subscribe(partitions, onRecord);
        return Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private void Subscribe(int partitions, RecordHandler onRecord) =>
        NatsSubscriber.Start(ConnectToLeaders(partitions), onRecord);

    /// <summary>The name of a partition's stream, and of its subject.</summary>
    public static string Name(int partition) => string.Create(CultureInfo.InvariantCulture, $"p{partition}");

    /// <summary>An answer of JetStream's that is an error ends it all.</summary>
    public static void Check(JsonElement answer)
    {
        if (answer.ValueKind != JsonValueKind.Object || answer.TryGetProperty("error", out _))
        {
            throw new InvalidOperationException($"JetStream: {answer}");
        }
    }

    /// <summary>The connection to each partition's leader. Servers are named n0, n1, n2, in port order.</summary>
    private NatsWire[] ConnectToLeaders(int partitions)
    {
        var connections = ports.Select(static port => new NatsWire(port)).ToArray();
        return [.. Enumerable.Range(0, partitions).Select(i =>
        {
            var info = connections[0].Request($"$JS.API.STREAM.INFO.{Name(i)}", "");
            Check(info);
            var leader = info.TryGetProperty("cluster", out var cluster)
                ? cluster.GetProperty("leader").GetString()!
                : "n0";
            return connections[int.Parse(leader.AsSpan(1), CultureInfo.InvariantCulture)];
        })];
    }

    private sealed class NatsPublisher : IPublisher
    {
        private readonly NatsWire[] _connections;
        private readonly Target[] _targets;

        public NatsPublisher(NatsWire[] byPartition, Flight flight)
        {
            _connections = [.. byPartition.Distinct()];
            _targets = [.. byPartition.Select((connection, i) => new Target(
                connection,
                Encoding.ASCII.GetBytes(Name(i)),
                Encoding.ASCII.GetBytes(Inbox(Array.IndexOf(_connections, connection)))))];
            for (var i = 0; i < _connections.Length; i++)
            {
                _connections[i].Write($"SUB {Inbox(i)}* 2\r\n");
                _connections[i].Wire.Send();
                _connections[i].Start((subject, _, body) => Complete(flight, subject, body));
            }
        }

        public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
        {
            const int SendBytes = 64 * 1024;
            var (connection, subject, inbox) = _targets[partition];
            connection.Publish(subject, inbox, number, value.Span);
            if (connection.Wire.Unsent >= SendBytes)
            {
                connection.Wire.Send();
            }
        }

        public void Flush()
        {
            foreach (var connection in _connections)
            {
                connection.Wire.Send();
            }
        }

        // An inbox is heard by its own connection only. The number of a record follows it.
        private static string Inbox(int connection) => string.Create(CultureInfo.InvariantCulture, $"_A{connection}.");

        private static void Complete(Flight flight, ReadOnlySpan<byte> subject, ReadOnlySpan<byte> body)
        {
            if (body.IndexOf("\"seq\""u8) < 0 || body.IndexOf("\"error\""u8) >= 0)
            {
                throw new InvalidOperationException(
                    "JetStream did not store a message: " + Encoding.UTF8.GetString(body));
            }

            var number = subject[(subject.IndexOf((byte)'.') + 1)..];
            flight.Complete(long.Parse(number, NumberStyles.None, CultureInfo.InvariantCulture));
        }

        /// <summary>Where a partition's records go, and what their acknowledgements are sent to.</summary>
        private sealed record Target(NatsWire Connection, byte[] Subject, byte[] Inbox);
    }
}
