using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using ClusterLog.Amqp.Model;
using ClusterLog.Protocol.Routing;

namespace ClusterLog.Amqp.Messages;

/// <summary>A message with its envelope.</summary>
internal sealed class Message(string exchange, string routingKey) : IRoutedMessage
{
    public const int PropertyCount = 14;

    private const int BasicClass = 60;

    private Fields _properties;

    public string Exchange { get; set; } = exchange;

    public string RoutingKey { get; set; } = routingKey;

    public FieldTable? Headers { get; set; }

    public ReadOnlyMemory<byte> Body { get; set; }

    public long Nonce => field != 0 ? field : field = RandomNumberGenerator.GetInt32(1, int.MaxValue);

    /// <summary>Any property but the headers; the default field if it is absent.</summary>
    public ref Field this[Property property] => ref _properties[(int)property];

    public static char TypeOf(Property property) => property switch
    {
        Property.DeliveryMode or Property.Priority => 'B',
        Property.Timestamp => 'T',
        _ => 'S',
    };

    public bool Has(string name, char type, ReadOnlyMemory<byte> value) => Headers?.Has(name, type, value) == true;

    public ReadOnlyMemory<byte> HeaderText(string name) =>
        FieldText.Format(Headers?.Find(name) ?? default).GetValueOrDefault();

    public ReadOnlyMemory<byte> PropertyText(string name) => FieldText.Format(name switch
    {
        "message_id" => this[Property.MessageId],
        "correlation_id" => this[Property.CorrelationId],
        _ => this[Property.Timestamp],
    }).GetValueOrDefault();

    /// <summary>The message as it leaves a delayed-message exchange.</summary>
    public Message AfterDelay(long milliseconds)
    {
        var copy = (Message)MemberwiseClone();
        copy.Headers = FieldTable.Decode(Headers?.Encode() ?? default);
        copy.Headers[MessageDelay.Header] = Field.Of(-milliseconds, milliseconds <= int.MaxValue ? 'I' : 'l');
        return copy;
    }

    /// <summary>Takes the properties from a content header frame, and returns the size of the body.</summary>
    public ulong ReadHeader(ReadOnlySpan<byte> payload)
    {
        var reader = new FieldReader(payload.ToArray());
        var (classId, _, size, flags) = (reader.Short(), reader.Short(), reader.LongLong(), reader.Short());
        if (classId != BasicClass || (flags & 3) != 0)
        {
            throw new AmqpException(ReplyCode.UnexpectedFrame, $"expected a content header of class 60, got class {classId} with flags {flags:x4}");
        }

        for (var property = Property.ContentType; property <= Property.ClusterId; property++)
        {
            if ((flags & FlagOf(property)) == 0)
            {
                continue;
            }

            if (property == Property.Headers)
            {
                Headers = reader.Table();
            }
            else
            {
                this[property] = new(TypeOf(property), reader.Take(Field.SizeOf(TypeOf(property)) ?? reader.Octet()));
            }
        }

        return (ulong)size;
    }

    /// <summary>Writes the content header and body frames.</summary>
    public void WriteContent(FrameWriter writer, int channel, int frameBytesMax)
    {
        WriteHeader(writer, channel);
        for (var (start, step) = (0, frameBytesMax - Frame.OverheadBytes); start < Body.Length; start += step)
        {
            writer.BeginFrame(Frame.BodyType, channel)
                .Raw(Body.Span.Slice(start, Math.Min(step, Body.Length - start))).End();
        }
    }

    public void WriteHeader(FrameWriter writer, int channel)
    {
        var flags = Headers is null ? 0 : FlagOf(Property.Headers);
        for (var property = Property.ContentType; property <= Property.ClusterId; property++)
        {
            flags |= this[property].Type == default ? 0 : FlagOf(property);
        }

        writer.BeginFrame(Frame.HeaderType, channel).Short(BasicClass).Short(0).LongLong(Body.Length).Short(flags);
        for (var property = Property.ContentType; property <= Property.ClusterId; property++)
        {
            if (property == Property.Headers && Headers is not null)
            {
                writer.Table(Headers);
            }
            else if (this[property] is { Type: not '\0' } field)
            {
                (field.Type == 'S' ? writer.Octet(field.Bytes.Length) : writer).Raw(field.Bytes.Span);
            }
        }

        writer.End();
    }

    private static int FlagOf(Property property) => 0x8000 >> (int)property;

    [InlineArray(PropertyCount)]
    private struct Fields
    {
        private Field _first;
    }
}
