using System.Buffers.Binary;
using System.Text;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.RabbitMq;

/// <summary>Is given a method's arguments, or with <see cref="AmqpMethod.Body"/> the bytes of a message.</summary>
internal delegate void AmqpHandler(int channel, AmqpMethod method, ReadOnlySpan<byte> content);

/// <summary>The methods of AMQP 0-9-1 that are used: class times 65,536 plus method.</summary>
internal enum AmqpMethod
{
    Header = 1,
    Body = 2,
    ConnectionStart = (10 << 16) + 10,
    ConnectionStartOk = (10 << 16) + 11,
    ConnectionTune = (10 << 16) + 30,
    ConnectionTuneOk = (10 << 16) + 31,
    ConnectionOpen = (10 << 16) + 40,
    ConnectionOpenOk = (10 << 16) + 41,
    ConnectionClose = (10 << 16) + 50,
    ChannelOpen = (20 << 16) + 10,
    ChannelOpenOk = (20 << 16) + 11,
    ChannelClose = (20 << 16) + 40,
    QueueDeclare = (50 << 16) + 10,
    QueueDeclareOk = (50 << 16) + 11,
    QueueDelete = (50 << 16) + 40,
    QueueDeleteOk = (50 << 16) + 41,
    BasicQos = (60 << 16) + 10,
    BasicQosOk = (60 << 16) + 11,
    BasicConsume = (60 << 16) + 20,
    BasicPublish = (60 << 16) + 40,
    BasicDeliver = (60 << 16) + 60,
    BasicAck = (60 << 16) + 80,
    BasicNack = (60 << 16) + 120,
    ConfirmSelect = (85 << 16) + 10,
    ConfirmSelectOk = (85 << 16) + 11,
}

/// <summary>A connection by AMQP 0-9-1, with as many channels as are opened.</summary>
internal sealed class AmqpConnection
{
    private const byte FrameEnd = 0xCE;
    private const int FrameMax = 128 * 1024;
    private const int ChannelMax = 2047;

    /// <summary>Writes the arguments of a method.</summary>
    internal delegate void Arguments(ref BigEndianWriter frame);

    /// <summary>Connects as guest to the first virtual host.</summary>
    public AmqpConnection(int port)
    {
        Wire = new Wire(port);
        Wire.Write([.. "AMQP"u8, 0, 0, 9, 1]);
        Wire.Send();
        Await(AmqpMethod.ConnectionStart);
        Call(0, AmqpMethod.ConnectionStartOk, AmqpMethod.ConnectionTune, static (ref BigEndianWriter frame) =>
        {
            frame.U32(0);
            frame.Text("PLAIN", 1);
            frame.Text("\0guest\0guest", 4);
            frame.Text("en_US", 1);
        });
        Write(0, AmqpMethod.ConnectionTuneOk, static (ref BigEndianWriter frame) =>
        {
            frame.U16(ChannelMax);
            frame.U32(FrameMax);
            frame.U16(0);
        });
        Call(0, AmqpMethod.ConnectionOpen, AmqpMethod.ConnectionOpenOk, static (ref BigEndianWriter frame) =>
        {
            frame.Text("/", 1);
            frame.U16(0);
        });
    }

    /// <summary>The connection's bytes.</summary>
    public Wire Wire { get; }

    /// <summary>Calls a method and waits for its answer, before <see cref="Start"/>.</summary>
    public void Call(int channel, AmqpMethod method, AmqpMethod answer, Arguments arguments)
    {
        Write(channel, method, arguments);
        Wire.Send();
        Await(answer);
    }

    /// <summary>Writes a message to a queue, by way of the default exchange.</summary>
    public void Publish(int channel, ReadOnlySpan<byte> queue, ReadOnlySpan<byte> value)
    {
        const int Overhead = 64;
        var frame = new BigEndianWriter(Wire, queue.Length + value.Length + Overhead);
        frame.U8(1);
        frame.U16(channel);
        frame.U32((uint)(9 + queue.Length));
        frame.U32((uint)AmqpMethod.BasicPublish);
        frame.U16(0);
        frame.U8(0);
        frame.U8((byte)queue.Length);
        frame.Bytes(queue);
        frame.U8(0);
        frame.U8(FrameEnd);

        // The header: class 60, the size, and of the properties only the delivery mode, persistent.
        frame.U8(2);
        frame.U16(channel);
        frame.U32(15);
        frame.U32(60 << 16);
        frame.U64(value.Length);
        frame.U16(0x1000);
        frame.U8(2);
        frame.U8(FrameEnd);
        frame.U8(3);
        frame.U16(channel);
        frame.U32((uint)value.Length);
        frame.Bytes(value);
        frame.U8(FrameEnd);
        frame.Finish();
    }

    /// <summary>From here on methods are read on a thread of their own.</summary>
    public void Start(AmqpHandler onMethod) => Reader.Start(Wire, () => ReadOne(onMethod));

    /// <summary>The same for a handler that writes: that is sent whenever all is read that has come. Nobody else may write.</summary>
    public void StartAnswering(AmqpHandler onMethod) => Reader.Start(Wire, () =>
    {
        var isRead = ReadOne(onMethod);
        if (!isRead)
        {
            Wire.Send();
        }

        return isRead;
    });

    /// <summary>Writes a method that has no answer.</summary>
    public void Write(int channel, AmqpMethod method, Arguments arguments)
    {
        const int ArgumentsMax = 1024;
        var frame = new BigEndianWriter(Wire, ArgumentsMax);
        frame.U8(1);
        frame.U16(channel);
        frame.U32(0);
        frame.U32((uint)method);
        arguments(ref frame);
        frame.Patch(3, frame.Length - 7);
        frame.U8(FrameEnd);
        frame.Finish();
    }

    private void Await(AmqpMethod expected)
    {
        for (var isThere = false; !isThere;)
        {
            if (!ReadOne((_, method, _) => isThere = method == expected))
            {
                Wire.Fill();
            }
        }
    }

    /// <summary>[type: 1][channel: 2][size: 4][payload][end: 1]</summary>
    private bool ReadOne(AmqpHandler onMethod)
    {
        const int HeaderBytes = 7;
        var received = Wire.Received;
        if (received.Length < HeaderBytes)
        {
            return false;
        }

        var size = BinaryPrimitives.ReadInt32BigEndian(received[3..]);
        if (received.Length < HeaderBytes + size + 1)
        {
            return false;
        }

        var (type, channel) = (received[0], BinaryPrimitives.ReadUInt16BigEndian(received[1..]));
        var payload = received.Slice(HeaderBytes, size);
        Wire.Consume(HeaderBytes + size + 1);
        switch (type)
        {
            case 1:
                var method = (AmqpMethod)BinaryPrimitives.ReadInt32BigEndian(payload);
                if (method is AmqpMethod.ChannelClose or AmqpMethod.ConnectionClose)
                {
                    throw new InvalidOperationException("RabbitMQ: " + Encoding.UTF8.GetString(payload.Slice(7, payload[6])));
                }

                onMethod(channel, method, payload[4..]);
                break;
            case 2:
                onMethod(channel, AmqpMethod.Header, payload);
                break;
            case 3:
                onMethod(channel, AmqpMethod.Body, payload);
                break;
        }

        return true;
    }
}
