using System.Buffers.Binary;
using System.Collections.Concurrent;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>Gathers the records of each partition into a batch, which is sent, stored and confirmed as one.</summary>
internal sealed class StreamPublisher : IPublisher
{
    private const int RecordsMax = ushort.MaxValue;

    private readonly StreamConnection[] _connections;
    private readonly Batch[] _batches;
    private readonly ConcurrentDictionary<long, long[]> _sent = new();
    private readonly Flight _flight;
    private readonly int _batchBytes;
    private long _lastId;

    /// <summary>Declares a publisher for each partition.</summary>
    public StreamPublisher(StreamConnection[] connections, int partitions, Flight flight, int batchBytes)
    {
        (_connections, _flight, _batchBytes) = (connections, flight, batchBytes);
        _batches = [.. Enumerable.Range(0, partitions).Select(_ => new Batch(new byte[batchBytes], []))];
        for (var i = 0; i < partitions; i++)
        {
            var partition = i;
            StreamConnection.Check(connections[i % connections.Length].Call(StreamCommand.DeclarePublisher, (ref BigEndianWriter frame) =>
            {
                frame.U8((byte)partition);
                frame.U16(0);
                frame.Text(StreamDriver.Name(partition), 2);
            }));
        }

        Array.ForEach(connections, connection => connection.Start(Confirm));
    }

    /// <inheritdoc/>
    public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
    {
        var batch = _batches[partition];
        if (batch.Length + 4 + value.Length > _batchBytes || batch.Numbers.Count == RecordsMax)
        {
            Send(partition);
        }

        BinaryPrimitives.WriteInt32BigEndian(batch.Bytes.AsSpan(batch.Length), value.Length);
        value.Span.CopyTo(batch.Bytes.AsSpan(batch.Length + 4));
        batch.Length += 4 + value.Length;
        batch.Numbers.Add(number);
    }

    /// <inheritdoc/>
    public void Flush()
    {
        for (var i = 0; i < _batches.Length; i++)
        {
            if (_batches[i].Length > 0)
            {
                Send(i);
            }
        }
    }

    private void Send(int partition)
    {
        var (batch, id) = (_batches[partition], ++_lastId);
        _sent[id] = [.. batch.Numbers];
        var connection = _connections[partition % _connections.Length];
        connection.Write(
            StreamCommand.Publish,
            (ref BigEndianWriter frame) =>
            {
                frame.U8((byte)partition);
                frame.U32(1);
                frame.U64(id);
                frame.U8(0x80);
                frame.U16(batch.Numbers.Count);
                frame.U32((uint)batch.Length);
                frame.U32((uint)batch.Length);
                frame.Bytes(batch.Bytes.AsSpan(0, batch.Length));
            },
            batch.Length + 64);
        connection.Wire.Send();
        batch.Numbers.Clear();
        batch.Length = 0;
    }

    /// <summary>[publisher: 1][count: 4][id: 8]...</summary>
    private void Confirm(StreamCommand command, ReadOnlySpan<byte> content)
    {
        if (command == StreamCommand.PublishError)
        {
            throw new InvalidOperationException("RabbitMQ did not store a batch.");
        }

        for (var ids = command == StreamCommand.PublishConfirm ? content[5..] : []; !ids.IsEmpty; ids = ids[8..])
        {
            if (_sent.TryRemove(BinaryPrimitives.ReadInt64BigEndian(ids), out var numbers))
            {
                Array.ForEach(numbers, number => _flight.Complete(number));
            }
        }
    }

    private sealed class Batch(byte[] bytes, List<long> numbers)
    {
        public byte[] Bytes { get; } = bytes;

        public List<long> Numbers { get; } = numbers;

        public int Length { get; set; }
    }
}
