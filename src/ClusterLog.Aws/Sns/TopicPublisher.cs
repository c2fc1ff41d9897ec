using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using ClusterLog.Aws.Wire;
using ClusterLog.Client;
using ClusterLog.Gateways.Responses;
using ClusterLog.Gateways.Routes;
using ClusterLog.Gateways.Sessions;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Aws.Sns;

/// <summary>Publishes a native client's message as the Publish action does. Thread safe.</summary>
internal sealed class TopicPublisher(AwsOptions options, Publishing publishing, ILocalBroker broker)
{
    private const string Action = "Publish";
    private const int RequestBytesMax = 2 << 20;

    private static readonly string[] PropertyNames =
        ["Subject", "MessageStructure", "MessageGroupId", "MessageDeduplicationId"];

    // Envelopes need an UnsubscribeURL, and no request has a host to take it from.
    private readonly AwsOptions _names = options with { PublicUrl = options.PublicUrl ?? "http://localhost" };
    private readonly ResponseBudget _responses = new(RequestBytesMax, broker.Clock);

    public async Task<(bool IsRouted, string Id)> PublishAsync(
        ClientLease lease, RouteDraft draft, bool isEncrypted, CancellationToken cancellationToken)
    {
        try
        {
            using var memory = _responses.Open(lease.Caller.BudgetOwner);
            var request = new AwsRequest(Action, IsSns: true, new(Action, Read(draft)));
            var call = new AwsCall(request, "", _names, lease, broker, broker.Clock.GetUtcNow(), cancellationToken)
            {
                Memory = memory,
                IsEncrypted = isEncrypted,
            };
            var topic = Topic.Find(call, draft.Source, AclOperation.Write) ?? throw new ClusterLogException(
                ErrorCode.UnknownTopic, $"SNS topic '{PrintableText.Shorten(draft.Source)}' does not exist.");
            var notification = await publishing.PublishAsync(call, topic);
            return (notification.IsRouted, notification.Id);
        }
        catch (AwsException error)
        {
            var code = error.Type switch
            {
                "AccessDenied" => ErrorCode.AccessDenied,
                "OverLimit" => ErrorCode.TenantLimitExceeded,
                "ServiceUnavailable" => ErrorCode.MetadataNotAvailable,
                _ => ErrorCode.InvalidArgument,
            };
            throw new ClusterLogException(code, error.Text);
        }
    }

    private static JsonElement Read(RouteDraft draft)
    {
        if (draft.Body.Length + draft.Headers.Length > RequestBytesMax)
        {
            throw AwsException.Invalid("Invalid parameter: Message too long");
        }

        if (!Utf8.IsValid(draft.Body.Span))
        {
            throw AwsException.Invalid("An SNS message must be UTF-8 text.");
        }

        var given = JsonText.Parse(draft.Headers.Span, Parameters.TokensMax);
        if (given?.ValueKind != JsonValueKind.Object)
        {
            throw AwsException.Invalid("The attributes must be a JSON object.");
        }

        var attributes = new JsonObject();
        foreach (var one in given.Value.EnumerateObject())
        {
            attributes[one.Name] = new JsonObject { ["DataType"] = TypeOf(one), ["StringValue"] = $"{one.Value}" };
        }

        var input = draft.ReadProperties(PropertyNames);
        input["Message"] = Encoding.UTF8.GetString(draft.Body.Span);
        input["MessageAttributes"] = attributes;
        return JsonSerializer.SerializeToElement(input);
    }

    private static string TypeOf(JsonProperty attribute) => attribute.Value.ValueKind switch
    {
        JsonValueKind.String => "String",
        JsonValueKind.Number => "Number",
        JsonValueKind.Array => "String.Array",
        _ => throw AwsException.Invalid($"The attribute '{attribute.Name}' must be a string, a number or an array."),
    };
}
