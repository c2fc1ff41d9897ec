using System.Globalization;
using System.Text.Json;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Sns;

/// <summary>A published message, and what each subscription gets of it.</summary>
internal sealed class Notification
{
    public const int BytesMax = 256 << 10;
    private const int AttributesMax = 100;

    private readonly Dictionary<string, ReadOnlyMemory<byte>> _bodies = [];
    private readonly Dictionary<string, JsonElement> _filterInputs = [];
    private readonly string? _subject;

    public Notification(Topic topic, Parameters input)
    {
        var (body, id) = (MessageText.Encode(input["Message"].Required), MessageText.Id(input["MessageDeduplicationId"]));
        Message = new(body, MessageAttribute.ReadAll(input["MessageAttributes"], AttributesMax))
        {
            Group = MessageText.Id(input["MessageGroupId"]) ?? (topic.IsFifo ? throw AwsException.Missing("MessageGroupId") : null),
            DeduplicationId = (topic.IsFifo, id) switch
            {
                (false, not null) => throw AwsException.Invalid("The request includes MessageDeduplicationId parameter that is not valid for this topic type"),
                (true, null) when topic.Definition.Get("ContentBasedDeduplication") == "true" => MessageText.Sha256(body),
                (true, null) => throw AwsException.Invalid("The topic should either have ContentBasedDeduplication enabled or MessageDeduplicationId provided explicitly"),
                _ => id,
            },
        };
        _subject = input["Subject"].Text is { Length: > 100 } ? throw AwsException.Invalid("Subject must be less than 100 characters") : input["Subject"].Text;
        _bodies["default"] = body;
        if (input["MessageStructure"].Text is { } structure)
        {
            ReadBodies(structure == "json" ? body : throw AwsException.Invalid("MessageStructure must be 'json' if provided"));
        }
    }

    public string Id { get; } = Guid.NewGuid().ToString();

    public QueueMessage Message { get; }

    public string? SequenceNumber { get; init; }

    public static Reply Envelope(AwsCall call, Subscription subscription, string type, string id) => new()
    {
        ["Type"] = type,
        ["MessageId"] = id,
        ["TopicArn"] = call.Arn("sns", subscription.TopicName),
        ["Timestamp"] = call.Now.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
    };

    /// <summary>Filters do not see binary attributes.</summary>
    public static JsonElement FilterInputOf(IEnumerable<MessageAttribute> attributes) =>
        JsonSerializer.SerializeToElement(attributes.Where(static one => !one.IsBinary).ToDictionary(
            static one => one.Name,
            static one => one.Type == "String.Array" && JsonText.Parse(one.Text) is { } array
                ? FilterPolicy.Flatten(array).Where(static item => item.ValueKind != JsonValueKind.Object).ToList()
                : one.Number ?? (object)one.Text));

    public bool IsFor(Subscription subscription) => !subscription.IsPending && subscription.Filter?.Matches(FilterInput(subscription)) != false;

    public QueueMessage CopyFor(AwsCall call, Subscription subscription)
    {
        if (subscription.IsRaw)
        {
            return Message with { Body = BodyFor(subscription) };
        }

        var envelope = Envelope(call, subscription, "Notification", Id);
        envelope["SequenceNumber"] = SequenceNumber;
        envelope["Subject"] = _subject;
        envelope["Message"] = BodyFor(subscription);
        envelope["UnsubscribeURL"] = $"{call.Names.PublicUrl}/?Action=Unsubscribe&SubscriptionArn={call.Arn("sns", subscription.Name)}";
        envelope["MessageAttributes"] = Reply.Map(Message.Attributes.Select(static one => KeyValuePair.Create(one.Name, new Reply { ["Type"] = one.Type, ["Value"] = one.Text })));
        return Message with { Body = envelope.ToJson(), Attributes = [] };
    }

    private void ReadBodies(byte[] json)
    {
        var bodies = new Parameters("Message", JsonText.Parse(json, Parameters.TokensMax) ?? throw AwsException.Invalid("Message is not valid JSON."));
        if (!bodies["default"].IsText)
        {
            throw AwsException.Invalid("Invalid parameter: Message Structure - No default entry in JSON message body");
        }

        foreach (var body in bodies.Members().Where(static one => one.IsText))
        {
            _bodies[body.Name] = MessageText.Encode(body.Required);
        }
    }

    private ReadOnlyMemory<byte> BodyFor(Subscription subscription) => _bodies.GetValueOrDefault(subscription.Protocol, _bodies["default"]);

    private JsonElement FilterInput(Subscription subscription)
    {
        var scope = subscription.FiltersBody ? subscription.Protocol : "";
        if (!_filterInputs.TryGetValue(scope, out var input))
        {
            _filterInputs[scope] = input = subscription.FiltersBody
                ? JsonText.Parse(BodyFor(subscription).Span, int.MaxValue).GetValueOrDefault()
                : FilterInputOf(Message.Attributes);
        }

        return input;
    }
}
