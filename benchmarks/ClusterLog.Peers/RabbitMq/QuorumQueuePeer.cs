using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using ClusterLog.Peers.Load;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>
/// RabbitMQ's quorum queues, with publisher confirms. A partition is a queue, led by the node whose connection declares it, and
/// published and consumed there on a channel of its own.
/// </summary>
/// <param name="ports">Those of the nodes.</param>
/// <param name="ackEvery">How many deliveries a consumer acknowledges at a time; 0 for no acknowledgements.</param>
/// <param name="prefetch">How many the consumer of each queue may have that it has not acknowledged; 0 for no limit.</param>
internal sealed class QuorumQueuePeer(int[] ports, int ackEvery, int prefetch) : IPeer
{
    private const int SendBytes = 64 * 1024;

    /// <inheritdoc/>
    public Task CreateAsync(int partitions) => Task.Run(() => Create(partitions));

    private void Create(int partitions) => Parallel.For(0, ports.Length, node =>
    {
        var connection = new AmqpConnection(ports[node]);
        OpenChannel(connection, 1);
        for (var i = node; i < partitions; i += ports.Length)
        {
            var name = Name(i);
            connection.Call(1, AmqpMethod.QueueDelete, AmqpMethod.QueueDeleteOk, (ref BigEndianWriter frame) =>
            {
                frame.U16(0);
                frame.Text(name, 1);
                frame.U8(0);
            });
            connection.Call(1, AmqpMethod.QueueDeclare, AmqpMethod.QueueDeclareOk, (ref BigEndianWriter frame) => Declare(ref frame, name));
        }

        connection.Wire.Dispose();
    });

    /// <inheritdoc/>
    public IPublisher OpenPublisher(int partitions, Flight flight)
    {
        var connections = ports.Select(static port => new AmqpConnection(port)).ToArray();
        for (var i = 0; i < partitions; i++)
        {
            var connection = connections[i % connections.Length];
            OpenChannel(connection, i + 1);
            connection.Call(i + 1, AmqpMethod.ConfirmSelect, AmqpMethod.ConfirmSelectOk, static (ref BigEndianWriter frame) => frame.U8(0));
        }

        return new Publisher(connections, partitions, flight);
    }

    /// <inheritdoc/>
    public Task ConsumeAsync(int partitions, RecordHandler onRecord, CancellationToken cancellationToken)
    {
        Subscribe(partitions, onRecord);
        return Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private void Subscribe(int partitions, RecordHandler onRecord)
    {
        var connections = ports.Select(static port => new AmqpConnection(port)).ToArray();
        for (var i = 0; i < partitions; i++)
        {
            var connection = connections[i % connections.Length];
            OpenChannel(connection, i + 1);
            connection.Call(i + 1, AmqpMethod.BasicQos, AmqpMethod.BasicQosOk, (ref BigEndianWriter frame) =>
            {
                frame.U32(0);
                frame.U16(prefetch);
                frame.U8(0);
            });
        }

        for (var i = 0; i < partitions; i++)
        {
            var name = Name(i);
            connections[i % connections.Length].Write(i + 1, AmqpMethod.BasicConsume, (ref BigEndianWriter frame) =>
            {
                const byte NoAcknowledgements = 2, NoAnswer = 8;
                frame.U16(0);
                frame.Text(name, 1);
                frame.Text("c" + name, 1);
                frame.U8(ackEvery > 0 ? NoAnswer : (byte)(NoAcknowledgements | NoAnswer));
                frame.U32(0);
            });
        }

        // The deliveries of a channel have the tags from 1 on.
        var tags = new long[partitions + 1];
        foreach (var connection in connections)
        {
            connection.Wire.Send();
            connection.StartAnswering((channel, method, content) =>
            {
                // Values are smaller than a frame, so that each is one.
                if (method == AmqpMethod.Body)
                {
                    onRecord(content);
                    if (ackEvery > 0 && ++tags[channel] % ackEvery == 0)
                    {
                        Acknowledge(connection, channel, tags[channel]);
                    }
                }
            });
        }
    }

    /// <summary>[tag: 8][multiple: 1]</summary>
    private void Acknowledge(AmqpConnection connection, int channel, long tag) =>
        connection.Write(channel, AmqpMethod.BasicAck, (ref BigEndianWriter frame) =>
        {
            frame.U64(tag);
            frame.U8(ackEvery > 1 ? (byte)1 : (byte)0);
        });

    private static string Name(int partition) => string.Create(CultureInfo.InvariantCulture, $"p{partition}");

    private static void OpenChannel(AmqpConnection connection, int channel) => connection.Call(
        channel, AmqpMethod.ChannelOpen, AmqpMethod.ChannelOpenOk, static (ref BigEndianWriter frame) => frame.U8(0));

    private static void Declare(ref BigEndianWriter frame, string name)
    {
        const byte Durable = 2;
        frame.U16(0);
        frame.Text(name, 1);
        frame.U8(Durable);
        var table = frame.Length;
        frame.U32(0);
        frame.Text("x-queue-type", 1);
        frame.U8((byte)'S');
        frame.Text("quorum", 4);
        frame.Patch(table, frame.Length - table - 4);
    }

    private sealed class Publisher : IPublisher
    {
        private readonly AmqpConnection[] _connections;
        private readonly byte[][] _names;
        private readonly ConfirmedTags[] _tags;

        public Publisher(AmqpConnection[] connections, int partitions, Flight flight)
        {
            _connections = connections;
            _names = [.. Enumerable.Range(0, partitions).Select(static i => Encoding.ASCII.GetBytes(Name(i)))];
            _tags = [.. Enumerable.Range(0, partitions).Select(_ => new ConfirmedTags(flight))];
            Array.ForEach(connections, connection => connection.Start(Confirm));
        }

        public void Publish(int partition, long number, ReadOnlyMemory<byte> value)
        {
            var connection = _connections[partition % _connections.Length];
            _tags[partition].Add(number);
            connection.Publish(partition + 1, _names[partition], value.Span);
            if (connection.Wire.Unsent >= SendBytes)
            {
                connection.Wire.Send();
            }
        }

        public void Flush() => Array.ForEach(_connections, static connection => connection.Wire.Send());

        /// <summary>[tag: 8][multiple: 1]</summary>
        private void Confirm(int channel, AmqpMethod method, ReadOnlySpan<byte> content)
        {
            if (method != AmqpMethod.BasicAck)
            {
                throw new InvalidOperationException($"RabbitMQ did not confirm a message: {method}.");
            }

            _tags[channel - 1].Confirm(BinaryPrimitives.ReadInt64BigEndian(content), isMultiple: content[8] != 0);
        }
    }
}
