using System.Text;
using ClusterLog.Client;
using ClusterLog.Client.Records;

namespace ClusterLog.Aws.Messages;

/// <summary>
/// An SQS message and its form as a record: the body is the value, the group is the key and each attribute is a header.
/// Other headers start with <c>aws.</c>, which AWS forbids in attribute names.
/// </summary>
internal sealed record QueueMessage(ReadOnlyMemory<byte> Body, IReadOnlyList<MessageAttribute> Attributes)
{
    public const int AttributesMax = 10;
    public const string IdHeader = Protocol.Batches.MessageIdHeaders.Aws;
    public const string SenderHeader = "aws.sender";
    private const string DeduplicationHeader = "aws.deduplication.id";
    public const string TraceHeader = "aws.trace";
    private const string TypePrefix = "aws.type.";

    /// <summary>Precedes the name of an attribute that would be mistaken for another kind of header.</summary>
    private const string EscapePrefix = "aws.attribute.";

    /// <summary>Marks a body that was encoded because the record's value is not text.</summary>
    public static readonly MessageAttribute Base64Marker = new("clusterlog.encoding", "String", "base64"u8.ToArray());

    public string? Group { get; init; }

    public string? DeduplicationId { get; init; }

    public string? Trace { get; init; }

    /// <summary>Null for the queue's delay.</summary>
    public int? DelaySeconds { get; init; }

    /// <summary>Hashed, because both ids together can exceed the length of a record's message id.</summary>
    public string DeduplicationIdInGroup => MessageText.Sha256($"{Group} {DeduplicationId}");

    public int Bytes => Body.Length + Attributes.Sum(static attribute => attribute.Bytes);

    /// <summary>Reads a record of any producer. Of repeated headers the last counts; those without a value have no SQS form.</summary>
    public static QueueMessage From(ConsumedRecord record)
    {
        Dictionary<string, ReadOnlyMemory<byte>> headers = [];
        foreach (var header in LetterHeaders.OfOriginal(record))
        {
            var isEscaped = header.Name.StartsWith(EscapePrefix, StringComparison.Ordinal);
            headers[isEscaped ? header.Name[EscapePrefix.Length..] : header.Name] = header.Value.GetValueOrDefault();
        }

        var body = record.Value.GetValueOrDefault();
        List<MessageAttribute> attributes = [];
        if (!MessageText.IsValid(body.Span))
        {
            body = Encoding.UTF8.GetBytes(Convert.ToBase64String(body.Span));
            headers.Remove(Base64Marker.Name);
            attributes.Add(Base64Marker);
        }

        foreach (var (name, value) in headers)
        {
            if (!value.IsEmpty && !name.StartsWith("aws.", StringComparison.Ordinal) && name.Length > 0 && MessageText.IsValid(Encoding.UTF8.GetBytes(name)))
            {
                var attribute = new MessageAttribute(name, Text(headers.GetValueOrDefault(TypePrefix + name)) is { } type && MessageAttribute.IsType(type) ? type : "String", value);
                attributes.Add(attribute.IsBinary || MessageText.IsValid(value.Span) ? attribute : attribute with { Type = "Binary" });
            }
        }

        return new(body, attributes) { Group = Text(record.Key), DeduplicationId = Header(record, DeduplicationHeader), Trace = Header(record, TraceHeader) };
    }

    public static string? Header(ConsumedRecord record, string name) => Text(record.Headers.LastOrDefault(header => header.Name == name).Value);

    public ProducerRecord ToRecord(string topic, string id, string sender)
    {
        List<RecordHeader> headers = [];
        AddAttributes(headers, escapesAll: false);
        Add(headers, IdHeader, id);
        Add(headers, SenderHeader, sender);
        Add(headers, DeduplicationHeader, DeduplicationId);
        Add(headers, TraceHeader, Trace);
        var record = new ProducerRecord(topic, Body) { Headers = headers };
        return Group is null ? record : record with { Key = Encoding.UTF8.GetBytes(Group) };
    }

    /// <param name="headers">Gets a header for each attribute, and for each type other than String.</param>
    /// <param name="escapesAll">For a record that is pushed, whose plain headers can become HTTP headers.</param>
    public void AddAttributes(List<RecordHeader> headers, bool escapesAll)
    {
        foreach (var (name, type, value) in Attributes)
        {
            var isEscaped = escapesAll || name.StartsWith(LetterHeaders.Prefix, StringComparison.Ordinal);
            headers.Add(new(isEscaped ? EscapePrefix + name : name, value));
            if (type != "String")
            {
                Add(headers, TypePrefix + name, type);
            }
        }
    }

    public static void Add(List<RecordHeader> headers, string name, string? value)
    {
        if (value is not null)
        {
            headers.Add(RecordHeader.Text(name, value));
        }
    }

    private static string? Text(ReadOnlyMemory<byte>? value) => value is not { IsEmpty: false } bytes ? null
        : MessageText.IsValid(bytes.Span) ? Encoding.UTF8.GetString(bytes.Span) : Convert.ToBase64String(bytes.Span);

    /// <summary>The id of the first publish, if a FIFO topic has deduplicated the message. It is not stored.</summary>
    public string? PublishId { get; init; }
}
