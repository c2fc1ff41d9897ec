using System.Text;
using System.Text.Json;
using ClusterLog.Amqp.Model;
using ClusterLog.Client;
using ClusterLog.Client.Records;
using LetterTrail = ClusterLog.Protocol.Batches.LetterTrail;

namespace ClusterLog.Amqp.Messages;

/// <summary>Converts between messages and records. Application headers keep their names; the rest has the prefix <c>amqp.</c>.</summary>
internal static class MessageRecords
{
    private const string Prefix = "amqp.";
    private const string Exchange = Prefix + "exchange";
    private const string RoutingKey = Prefix + "routing-key";
    private const string Escape = Prefix + "header.";

    /// <summary>One type letter for each application header that follows. Omitted if all are strings.</summary>
    private const string Types = Prefix + "types";

    private static readonly string[] Names = [.. Enum.GetNames<Property>().Select(static name => Prefix + JsonNamingPolicy.KebabCaseLower.ConvertName(name))];

    /// <param name="message">The message.</param>
    /// <param name="isDirect">Whether it goes only to the queue that its routing key names, so that the envelope is implied.</param>
    public static List<RecordHeader> ToHeaders(Message message, bool isDirect)
    {
        List<RecordHeader> headers = isDirect ? [] : [RecordHeader.Text(Exchange, message.Exchange), RecordHeader.Text(RoutingKey, message.RoutingKey)];
        for (var i = 0; i < Message.PropertyCount; i++)
        {
            if (message[(Property)i] is { Type: not '\0' } field)
            {
                headers.Add(new(Names[i], FieldText.Format(field)));
            }
        }

        if (message.Headers is { } table)
        {
            if (table.Count == 0 || table.Values.Any(static field => field.Type != 'S'))
            {
                headers.Add(new(Types, table.Values.Select(static field => (byte)field.Type).ToArray()));
            }

            foreach (var (name, field) in table)
            {
                var isReserved = name.Length == 0 || name.StartsWith(Prefix, StringComparison.Ordinal) || name.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal);
                headers.Add(new(isReserved ? Escape + name : name, FieldText.Format(field)));
            }
        }

        return headers;
    }

    /// <summary>Accepts the records of any producer.</summary>
    public static Message ToMessage(in ConsumedRecord record, string queue)
    {
        var message = new Message(string.Empty, record.RoutingKey ?? queue) { Body = record.Value.GetValueOrDefault() };
        message[Property.MessageId] = record.MessageId is { } id ? Field.Of(id) : default;
        message[Property.Priority] = record.Priority > 0 ? Field.Of(record.Priority, 'B') : default;
        ReadOnlySpan<byte> types = [];
        LetterTrail? trail = null;
        for (var i = 0; i < record.Headers.Count; i++)
        {
            var (name, value) = record.Headers[i];
            if (name == Types)
            {
                types = value.GetValueOrDefault().Span;
                message.Headers ??= [];
            }
            else if (name == LetterTrail.Header)
            {
                trail = LetterTrail.Parse(value);
            }
            else if (!TrySetProperty(message, name, value))
            {
                (message.Headers ??= [])[name.StartsWith(Escape, StringComparison.Ordinal) ? name[Escape.Length..] : name] =
                    FieldText.Parse(types.IsEmpty ? 'S' : (char)types[0], value);
                types = types.IsEmpty ? types : types[1..];
            }
        }

        if (trail is not null)
        {
            // x-death replaces these.
            var letterHeaders = record.Headers.Where(
                static one => one.Name.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal));
            foreach (var header in letterHeaders)
            {
                message.Headers?.Remove(header.Name);
            }

            Deaths.Apply(message, trail);
        }

        if (record.Key is { } key)
        {
            (message.Headers ??= [])["x-record-key"] = new('S', key);
        }

        return message;
    }

    private static bool TrySetProperty(Message message, string name, ReadOnlyMemory<byte>? value)
    {
        if (value is not { Length: <= byte.MaxValue } bytes)
        {
            return false;
        }

        if (name is Exchange or RoutingKey)
        {
            var text = Encoding.UTF8.GetString(bytes.Span);
            (message.Exchange, message.RoutingKey) = name == Exchange ? (text, message.RoutingKey) : (message.Exchange, text);
            return true;
        }

        var property = (Property)Array.IndexOf(Names, name);
        if (property is < 0 or Property.Headers || (FieldText.Parse(Message.TypeOf(property), bytes) is var field && field.Type != Message.TypeOf(property)))
        {
            return false;
        }

        message[property] = field;
        return true;
    }
}
