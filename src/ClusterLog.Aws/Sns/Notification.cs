using System.Text;
using System.Text.Json;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Wire;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Sns;

/// <summary>A published message, and what each subscription gets of it.</summary>
internal sealed class Notification
{
    private const int AttributesMax = 100;

    private readonly Dictionary<string, ReadOnlyMemory<byte>> _bodies = [];
    private readonly Dictionary<string, JsonElement> _filterInputs = [];
    private readonly Dictionary<string, Reply> _envelopes = [];
    private readonly Topic _topic;
    private readonly string? _subject;

    public Notification(Topic topic, Parameters input, string? trace)
    {
        _topic = topic;

        // Unlike SQS, SNS takes any Unicode text.
        var body = Encoding.UTF8.GetBytes(input["Message"].Required);
        var id = MessageText.Id(input["MessageDeduplicationId"]);
        Message = new(body, MessageAttribute.ReadAll(input["MessageAttributes"], AttributesMax, isSns: true))
        {
            Trace = trace,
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

    public string Id { get; set; } = Guid.NewGuid().ToString();

    public QueueMessage Message { get; set; }

    public string? SequenceNumber { get; set; }

    /// <summary>Whether any subscription matched.</summary>
    public bool IsRouted { get; set; }

    /// <summary>Filters do not see binary attributes.</summary>
    public static JsonElement FilterInputOf(IEnumerable<MessageAttribute> attributes) =>
        JsonSerializer.SerializeToElement(attributes.Where(static one => !one.IsBinary).ToDictionary(
            static one => one.Name,
            static one => one.Type == "String.Array" && JsonText.Parse(one.Text) is { } array
                ? FilterPolicy.Flatten(array).Where(static item => item.ValueKind != JsonValueKind.Object).ToList()
                : one.Number ?? (object)one.Text));

    public bool IsFor(Subscription subscription) => !subscription.IsPending && subscription.Filter?.Matches(FilterInput(subscription)) != false;

    /// <summary>The size that a queue's MaximumMessageSize limits. The envelope does not count.</summary>
    public int BytesFor(Subscription subscription) =>
        Message.Bytes - Message.Body.Length + BodyFor(subscription).Length;

    /// <param name="call">The publish request.</param>
    /// <param name="subscription">The receiver of the copy.</param>
    /// <param name="key">Null leaves the envelope unsigned.</param>
    public QueueMessage CopyFor(AwsCall call, Subscription subscription, SigningKey? key)
    {
        if (subscription.IsRaw)
        {
            return Message with { Body = BodyFor(subscription) };
        }

        var envelope = new Reply();
        envelope.Members.AddRange(SharedFields(call, subscription, key).Members);
        envelope["UnsubscribeURL"] = $"{call.Names.PublicUrl}/?Action=Unsubscribe&SubscriptionArn={call.Arn("sns", subscription.Name)}";
        envelope["MessageAttributes"] = Reply.Map(Message.Attributes.Select(static one => KeyValuePair.Create(one.Name, new Reply { ["Type"] = one.Type, ["Value"] = one.Text })));
        return Message with { Body = envelope.ToJson(), Attributes = [] };
    }

    /// <summary>The signed part of the envelope. Subscriptions that get the same body share one signature.</summary>
    private Reply SharedFields(AwsCall call, Subscription subscription, SigningKey? key)
    {
        var variant = _bodies.ContainsKey(subscription.Protocol) ? subscription.Protocol : "default";
        if (!_envelopes.TryGetValue(variant, out var envelope))
        {
            _envelopes[variant] = envelope = Envelope.Start(call, _topic, "Notification", Id);
            envelope["SequenceNumber"] = SequenceNumber;

            // Validators disagree on whether an empty subject is signed.
            envelope["Subject"] = _subject is "" ? null : _subject;
            envelope["Message"] = _bodies[variant];
            if (key is not null)
            {
                Envelope.Sign(envelope, call, _topic, key);
            }
        }

        return envelope;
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
            _bodies[body.Name] = Encoding.UTF8.GetBytes(body.Required);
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
