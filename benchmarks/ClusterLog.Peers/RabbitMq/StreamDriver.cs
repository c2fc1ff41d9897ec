using System.Buffers.Binary;
using System.Globalization;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>
/// A minimal client for RabbitMQ's stream protocol. A partition is a stream, led by the node whose connection creates
/// it, and published and read there. Records go in batches (sub-entries), as in the Java client.
/// </summary>
internal sealed class StreamDriver(int[] ports, int batchBytes) : IPeer
{
    /// <inheritdoc/>
    public Task CreateAsync(int partitions) => Task.Run(() => Create(partitions));

    private void Create(int partitions)
    {
        const int DoesNotExist = 2;
        var connections = Connect();
        for (var i = 0; i < partitions; i++)
        {
            var (connection, name) = (connections[i % connections.Length], Name(i));
            var deleted = connection.Call(StreamCommand.Delete, (ref BigEndianWriter frame) => frame.Text(name, 2));
            StreamConnection.Check(deleted == DoesNotExist ? StreamConnection.Ok : deleted);
            StreamConnection.Check(connection.Call(StreamCommand.Create, (ref BigEndianWriter frame) =>
            {
                frame.Text(name, 2);
                frame.U32(1);
                frame.Text("queue-leader-locator", 2);
                frame.Text("client-local", 2);
            }));
        }

        Array.ForEach(connections, static connection => connection.Wire.Dispose());
    }

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight) =>
        new StreamPublisher(Connect(), partitions, flight, batchBytes);

    /// <inheritdoc/>
    public Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        Subscribe(partitions, onRecord);
        return Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private void Subscribe(int partitions, RecordHandler onRecord)
    {
        const int First = 1, Credit = 20;
        var connections = Connect();
        for (var i = 0; i < partitions; i++)
        {
            var partition = i;
            connections[i % connections.Length].Ask(StreamCommand.Subscribe, (ref BigEndianWriter frame) =>
            {
                frame.U8((byte)partition);
                frame.Text(Name(partition), 2);
                frame.U16(First);
                frame.U16(Credit);
                frame.U32(0);
            });
        }

        foreach (var connection in connections)
        {
            connection.Wire.Send();
            connection.Start((command, content) =>
            {
                if (command == StreamConnection.AnswerTo(StreamCommand.Subscribe))
                {
                    StreamConnection.Check(BinaryPrimitives.ReadUInt16BigEndian(content[4..]));
                }
                else if (command == StreamCommand.Deliver)
                {
                    // One more chunk for each that came.
                    connection.Wire.SendNow([0, 0, 0, 7, 0, (byte)StreamCommand.Credit, 0, 1, content[0], 0, 1]);
                    ReadChunk(content[1..], onRecord);
                }
            });
        }
    }

    /// <summary>The name of a partition's stream.</summary>
    public static string Name(int partition) => string.Create(CultureInfo.InvariantCulture, $"s{partition}");

    private StreamConnection[] Connect() => [.. ports.Select(static port => new StreamConnection(port))];

    /// <summary>
    /// 48 bytes of header, with the number of entries at 2; then entries: a record after its size, or many after
    /// [kind: 1][records: 2][size: 4][size: 4], whose first bit is set.
    /// </summary>
    private static void ReadChunk(ReadOnlySpan<byte> chunk, RecordHandler onRecord)
    {
        const int HeaderBytes = 48, BatchHeaderBytes = 11;
        var entries = BinaryPrimitives.ReadUInt16BigEndian(chunk[2..]);
        var rest = chunk[HeaderBytes..];
        for (var i = 0; i < entries; i++)
        {
            var isBatch = (rest[0] & 0x80) != 0;
            var records = isBatch ? BinaryPrimitives.ReadUInt16BigEndian(rest[1..]) : 1;
            rest = isBatch ? rest[BatchHeaderBytes..] : rest;
            for (var j = 0; j < records; j++)
            {
                var size = BinaryPrimitives.ReadInt32BigEndian(rest);
                onRecord(rest.Slice(4, size));
                rest = rest[(4 + size)..];
            }
        }
    }
}
