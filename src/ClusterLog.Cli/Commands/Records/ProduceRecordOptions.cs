using System.CommandLine;
using System.Text;
using ClusterLog.Cli.Records;
using ClusterLog.Client;

namespace ClusterLog.Cli.Commands;

/// <summary>The options of `produce` that say how input becomes records.</summary>
internal sealed class ProduceRecordOptions
{
    private readonly Option<InputFormat> _format = Options.Choice("--format", "Input format, described above", InputFormat.Lines);
    private readonly Option<string?> _separator = KeySeparatorOption.Create("Split each line into key and value at the first TEXT");
    private readonly Option<List<RecordHeader>?> _headers = HeaderOption.Create();
    private readonly Option<int?> _partition = Options.Integer("--partition", "Send every record to this partition", 0).WithAlias("-p");
    private readonly Option<int?> _priority = Options.Integer("--priority", "Queue priority, from 0 to 31 (highest). Default: 0", 0, 31);
    private readonly Option<TimeSpan?> _delay = Options.Duration("--deliver-after", "Delay before subscriptions deliver each record");
    private readonly Option<TimeSpan?> _expiry = Options.Duration("--expire-after", "Time after which subscriptions no longer deliver each record");

    private readonly EncodeOptions _encode = new();

    private readonly Option<string?> _key =
        Options.Text("--key", "KEY", "Key for every record that has none of its own").WithAlias("-k");

    private readonly Option<string?> _type = Options.Text(
        "--type", "NAME", $"Type name, such as order.placed. It is stored in the header {MessageTypes.Header}");

    private readonly Option<bool> _tombstone = new("--tombstone", "-Z")
    {
        Description = "Send empty values as null, which deletes their keys from a compacted topic. With --key and no input, "
            + "send one tombstone",
    };

    private readonly Option<bool> _keepPartitions = new("--keep-partitions")
    {
        Description = "With --format json, send each record to the partition that it names, whatever its key",
    };

    private readonly Option<string?> _routingKey =
        BoundedText("--routing-key", "Routing key that subscriptions match, such as orders.eu.created", 255);

    private readonly Option<string?> _messageId = BoundedText(
        "--message-id",
        "Deduplicate by position: records get the ids TEXT, TEXT/2, TEXT/3. Only for resending unchanged input: in an edited "
        + "file, new lines get old ids and are dropped",
        235);

    private readonly Option<MessageIdSource?> _messageIdFrom = Options.Create<MessageIdSource?>(
        "--message-id-from",
        "SOURCE",
        "Deduplicate by 'content' (identical records are stored once), 'key', or 'field:NAME' of a JSON value",
        "content, key or field:NAME",
        MessageIdSource.TryParse);

    /// <summary>The options, in the order of the help.</summary>
    public IReadOnlyList<Option> All =>
    [
        _format, _key, _separator, _type, _headers, _tombstone, _partition, _keepPartitions, _priority, _delay, _expiry,
        _routingKey, _messageId, _messageIdFrom, .. _encode.All,
    ];

    /// <summary>Builds the request.</summary>
    /// <exception cref="UsageException">Options contradict each other.</exception>
    public ProduceRequest ToRequest(ParseResult parse, string topic, ProduceSettings settings)
    {
        if (FindConflict(parse) is { } conflict)
        {
            throw new UsageException(conflict);
        }

        var template = new ProducerRecord(topic)
        {
            Partition = parse.GetValue(_partition),
            Headers = parse.GetValue(_headers) is { Count: > 0 } headers ? headers : null,
            Priority = (byte)(parse.GetValue(_priority) ?? 0),
            DeliverAfter = parse.GetValue(_delay),
            ExpireAfter = parse.GetValue(_expiry),
            RoutingKey = parse.GetValue(_routingKey),
        };
        if (parse.GetValue(_key) is { } key)
        {
            template = template with { Key = Encoding.UTF8.GetBytes(key) };
        }

        if (parse.GetValue(_type) is { } type)
        {
            template = template with { Headers = TypeHeader.Set(template.Headers, type) };
        }

        // A CR left in the line would make an empty value non-empty, or change a record's id.
        var (keySchema, valueSchema) = (_encode.Key(parse, topic), _encode.Value(parse, topic));
        var needsText = parse.GetValue(_tombstone)
            || parse.GetValue(_messageIdFrom) is not null
            || (keySchema ?? valueSchema) is not null;
        var format = needsText && parse.GetResult(_format) is not { Implicit: false } ? InputFormat.Text : parse.GetValue(_format);
        return new ProduceRequest(template, format, settings.Rate(parse), settings.ProducerOptions(parse, format))
        {
            Keys = parse.GetValue(_separator) is { } separator ? new KeySplitter(separator) : null,
            Ids = parse.GetValue(_messageId) is { } name ? MessageIdSource.Numbered(name) : parse.GetValue(_messageIdFrom),
            EmptyIsTombstone = parse.GetValue(_tombstone),
            KeepPartitions = parse.GetValue(_keepPartitions),
            KeySchema = keySchema,
            ValueSchema = valueSchema,
        };
    }

    private string? FindConflict(ParseResult parse)
    {
        bool Has(Option option) => parse.GetResult(option) is { Implicit: false };
        return parse.GetValue(_format) switch
        {
            InputFormat.Json when Has(_separator) => "--key-separator cannot be used with --format json, which has a 'key' field.",
            not InputFormat.Json when Has(_keepPartitions) => "--keep-partitions needs --format json.",
            not InputFormat.Json when Has(_tombstone) && !Has(_key) && !Has(_separator) => "--tombstone needs --key or --key-separator.",
            _ when Has(_keepPartitions) && Has(_partition) => "Use either --keep-partitions or --partition.",
            _ when Has(_messageId) && Has(_messageIdFrom) => "Use either --message-id or --message-id-from.",
            _ when Has(_type) && TypeHeader.IsIn(parse.GetValue(_headers)) =>
                $"Use either --type or --header {MessageTypes.Header}=NAME. They set the same header.",
            _ => null,
        };
    }

    private static Option<string?> BoundedText(string name, string description, int bytesMax) => Options.Create(
        name,
        "TEXT",
        description,
        $"a string of 1 to {bytesMax} bytes",
        (string text, out string? value) => Encoding.UTF8.GetByteCount(value = text) is > 0 and var bytes && bytes <= bytesMax);
}
