using System.Globalization;
using System.Text;
using System.Text.Json;
using ClusterLog.Peers.Wires;

namespace ClusterLog.Peers.Nats;

/// <summary>Is given a message: its subject, the number of the subscription, and its body.</summary>
internal delegate void NatsHandler(ReadOnlySpan<byte> subject, int subscription, ReadOnlySpan<byte> body);

/// <summary>A connection to one server by NATS' text protocol.</summary>
internal sealed class NatsWire
{
    private const string Connect = """CONNECT {"verbose":false,"pedantic":false,"headers":true,"no_responders":true,"protocol":1}""";

    private int _requests;

    /// <summary>Connects and greets.</summary>
    public NatsWire(int port)
    {
        Wire = new Wire(port);
        Write($"{Connect}\r\nPING\r\n");
        Wire.Send();
        while (!ReadLine().StartsWith("PONG"u8))
        {
        }
    }

    /// <summary>The connection's bytes.</summary>
    public Wire Wire { get; }

    /// <summary>Writes protocol text.</summary>
    public void Write(string text) => Wire.Write(Encoding.ASCII.GetBytes(text));

    /// <summary>Publishes a value that asks for an answer.</summary>
    public void Publish(ReadOnlySpan<byte> subject, ReadOnlySpan<byte> replyPrefix, long reply, ReadOnlySpan<byte> value)
    {
        const int NumbersMax = 48;
        var room = Wire.Reserve(subject.Length + replyPrefix.Length + value.Length + NumbersMax);
        var line = new SpanText(room);
        line.Add("PUB "u8);
        line.Add(subject);
        line.Add(" "u8);
        line.Add(replyPrefix);
        line.Add(reply);
        line.Add(" "u8);
        line.Add(value.Length);
        line.Add("\r\n"u8);
        line.Add(value);
        line.Add("\r\n"u8);
        Wire.Advance(line.Length);
    }

    /// <summary>Asks JetStream's interface, before <see cref="Start"/>.</summary>
    /// <exception cref="InvalidOperationException">It answers with an error; the message has it.</exception>
    public JsonElement Request(string subject, string body)
    {
        var inbox = string.Create(CultureInfo.InvariantCulture, $"_R{++_requests}");
        Write($"SUB {inbox} 1\r\nUNSUB 1 1\r\nPUB {subject} {inbox} {Encoding.UTF8.GetByteCount(body)}\r\n{body}\r\n");
        Wire.Send();
        JsonElement? answer = null;
        while (answer is null)
        {
            if (!ReadOne((_, _, json) => answer = json.IsEmpty ? default(JsonElement) : JsonDocument.Parse(json.ToArray()).RootElement))
            {
                Wire.Fill();
            }
        }

        return answer.Value;
    }

    /// <summary>From here on messages are read on a thread of their own.</summary>
    public void Start(NatsHandler onMessage) => Reader.Start(Wire, () => ReadOne(onMessage));

    private ReadOnlySpan<byte> ReadLine()
    {
        int end;
        while ((end = Wire.Received.IndexOf("\r\n"u8)) < 0)
        {
            Wire.Fill();
        }

        var line = Wire.Received[..end];
        Wire.Consume(end + 2);
        return line;
    }

    /// <summary>MSG subject sid [reply] size, or HMSG subject sid [reply] headers size, then the body.</summary>
    private bool ReadOne(NatsHandler onMessage)
    {
        var received = Wire.Received;
        var end = received.IndexOf("\r\n"u8);
        if (end < 0)
        {
            return false;
        }

        var line = received[..end];
        var hasHeaders = line.StartsWith("HMSG "u8);
        if (!hasHeaders && !line.StartsWith("MSG "u8))
        {
            Wire.Consume(end + 2);
            if (line.SequenceEqual("PING"u8))
            {
                Wire.SendNow("PONG\r\n"u8);
            }

            return line.StartsWith("-ERR"u8)
                ? throw new InvalidOperationException("NATS: " + Encoding.UTF8.GetString(line))
                : true;
        }

        var last = line.LastIndexOf((byte)' ');
        var size = Number(line[(last + 1)..]);
        if (received.Length < end + 2 + size + 2)
        {
            return false;
        }

        var headers = hasHeaders ? Number(line[(line[..last].LastIndexOf((byte)' ') + 1)..last]) : 0;
        var names = line[(line.IndexOf((byte)' ') + 1)..];
        var subject = names[..names.IndexOf((byte)' ')];
        var rest = names[(subject.Length + 1)..];
        var subscription = Number(rest[..rest.IndexOf((byte)' ')]);
        var body = received.Slice(end + 2 + headers, size - headers);
        Wire.Consume(end + 2 + size + 2);
        onMessage(subject, subscription, body);
        return true;
    }

    private static int Number(ReadOnlySpan<byte> digits) => int.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);
}
