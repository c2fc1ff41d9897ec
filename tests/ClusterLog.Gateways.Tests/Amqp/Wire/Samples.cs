using ClusterLog.Amqp.Messages;
using ClusterLog.Amqp.Model;

namespace ClusterLog.Gateways.Tests.Amqp.Wire;

/// <summary>Valid frames, and their mutations.</summary>
internal static class Samples
{
    private static readonly string[] Names = ["a", "", "ü", "amqp.types", "amqp.user-id", "amqp.header.a", "clusterlog.failed.reason", "x-death"];

    public static FrameWriter Open(int heartbeat = 0, FieldTable? client = null) => new FrameWriter()
        .Raw(Frame.ProtocolHeader)
        .Begin(0, Method.ConnectionStartOk).Table(client ?? [])
        .Text("PLAIN").LongBytes("\0guest\0guest"u8).Text("en_US").End()
        .Begin(0, Method.ConnectionTuneOk).Short(0).Long(0).Short(heartbeat).End()
        .Begin(0, Method.ConnectionOpen).Text("/").Text("").Octet(0).End()
        .Begin(1, Method.ChannelOpen).Text("").End();

    public static FrameWriter Publish(this FrameWriter writer, Message message)
    {
        message.WriteContent(writer.Begin(1, Method.BasicPublish).Short(0).Text(message.Exchange).Text(message.RoutingKey).Octet(1).End(), 1, Frame.BytesMin);
        return writer;
    }

    public static FrameWriter Consume(this FrameWriter writer, string queue) => writer.Begin(1, Method.BasicConsume).Short(0).Text(queue).Text("").Octet(0).Table([]).End();

    public static FrameWriter Request(this FrameWriter writer, Random random) => random.Next(24) switch
    {
        0 => writer.Begin(1, Method.QueueDeclare).Short(0).Text("q").Octet(2).Table(new() { ["x-max-length"] = Field.Of(9) }).End(),
        1 => writer.Begin(1, Method.ExchangeDeclare).Short(0).Text("x").Text("topic").Octet(2).Table([]).End(),
        2 => writer.Begin(1, Method.QueueBind).Short(0).Text("q").Text("amq.match").Text("#").Octet(0).Table(Table(random)).End(),
        3 => writer.Consume("q"),
        4 => writer.Begin(1, Method.BasicGet).Short(0).Text("q").Octet(0).End().Begin(1, Method.BasicNack).LongLong(0).Octet(1).End(),
        5 => writer.Begin(1, Method.TxSelect).End().Request(random).Begin(1, Method.TxCommit).End(),
        6 => writer.Begin(1, Method.ConfirmSelect).Octet(0).End().Request(random),
        < 15 => writer.Publish(Message(random)),
        _ => writer.Begin(random.Next(2), random.GetItems(Enum.GetValues<Method>(), 1)[0]).Short(0).Text("x").Text("x").Raw(new byte[8]).End(),
    };

    public static Message Message(Random random)
    {
        var message = new Message(random.Next(2) == 0 ? "" : "amq.match", "q") { Body = Bytes(random, random.Next(20)), Headers = random.Next(4) == 0 ? null : Table(random) };
        foreach (var property in Enum.GetValues<Property>().Where(property => property != Property.Headers && random.Next(4) == 0))
        {
            message[property] = Value(random, ClusterLog.Amqp.Messages.Message.TypeOf(property), 0);
        }

        return message;
    }

    /// <summary>Changes at least one byte from an offset on.</summary>
    public static byte[] Mutate(ReadOnlyMemory<byte> original, int from, Random random)
    {
        var bytes = original.ToArray();
        for (var count = random.Next(1, 4); count > 0 || original.Span.SequenceEqual(bytes); count--)
        {
            var at = random.Next(from, bytes.Length);
            bytes[at] = (byte)(random.Next(4) switch { 0 => 0, 1 => 255, 2 => random.Next(), _ => bytes[at] ^ (1 << random.Next(8)) });
        }

        return random.Next(20) == 0 ? bytes[..random.Next(from, bytes.Length)] : bytes;
    }

    private static FieldTable Table(Random random, int depth = 0)
    {
        var table = new FieldTable();
        foreach (var name in random.GetItems(Names, random.Next(5 - depth)))
        {
            table[name] = Value(random, random.GetString("tbBsuIilLTfdDSSSxVAF", 1)[0], depth + 1);
        }

        return table;
    }

    private static Field Value(Random random, char type, int depth) => type switch
    {
        't' => Field.Of(random.Next(2) == 0),
        'f' => Field.Of(BitConverter.SingleToInt32Bits(random.NextSingle()), type),
        'd' => Field.Of(BitConverter.DoubleToInt64Bits(-1 / random.NextDouble()), type),
        'F' => Field.Of(Table(random, depth)),
        'A' => Field.Of(Table(random, depth).Values),
        _ => new(type, Bytes(random, Field.SizeOf(type) ?? random.Next(6))),
    };

    private static byte[] Bytes(Random random, int count) => [.. Enumerable.Range(0, count).Select(_ => (byte)random.Next())];
}
