using System.Security.Cryptography;
using ClusterLog.Aws.Messages;
using ClusterLog.Aws.Resources;
using ClusterLog.Aws.Sqs;
using ClusterLog.Aws.Wire;
using ClusterLog.Gateways.Push;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Routing;
using ClusterLog.Protocol.Security;
using ClusterLog.Protocol.Steps;

namespace ClusterLog.Aws.Sns;

/// <summary>Creates, confirms, describes, changes and deletes SNS subscriptions.</summary>
internal sealed class SubscriptionActions(PushDestinations destinations, SigningCertificates certificates)
{
    private const int PerTopicMax = SnsSubscriptionDefinition.PerTopicMax;
    private const string Secret = "SigningSecret";

    public async Task<Reply?> SubscribeAsync(AwsCall call)
    {
        var (topic, protocol, endpoint) = (Topic.Of(call, AclOperation.Read), call.Input["Protocol"].Required, call.Input["Endpoint"].Required);
        var (isHttp, returnsArn) = (protocol != "sqs", call.Input["ReturnSubscriptionArn"].Flag());
        var (attributes, secret) = await ReadAsync(call, call.Input["Attributes"].Map(), isHttp);

        await CheckEndpointAsync(call, topic, protocol, endpoint);
        var key = new SnsSubscriptionDefinition(topic.Name, protocol, endpoint).Key;
        var subscription = Subscription.Find(call.Catalog, key);
        if (subscription is null && Subscription.OfTopic(call.Catalog, topic.Name).Count >= PerTopicMax)
        {
            throw new AwsException("SubscriptionLimitExceeded", $"A topic can have {PerTopicMax} subscriptions.", 403);
        }

        if (subscription is null or { IsPending: true })
        {
            var token = RandomNumberGenerator.GetHexString(64, lowercase: true);
            var definition = subscription?.Definition ?? new(topic.Name, new() { ["RawMessageDelivery"] = "false", ["FilterPolicyScope"] = "MessageAttributes" }, []);
            subscription = new(subscription?.Entry ?? new(key, default), definition.With(new(attributes)
            {
                ["Protocol"] = protocol,
                ["Endpoint"] = endpoint,
                [Subscription.Pending] = isHttp ? "true" : "false",
                [Subscription.TokenHash] = isHttp ? MessageText.Sha256(token) : "",
            }));
            await SaveAsync(call, subscription, secret, CatalogChange.Check(topic.Entry.Key, topic.Entry.Version));
            if (isHttp)
            {
                // Its first use stores a certificate. If that fails, repeating the request sends the confirmation.
                var signer = await certificates.GetKeyAsync(call.Aborted);
                await HttpQueue.RequestConfirmationAsync(call, topic, subscription, token, signer);
            }
        }
        else
        {
            await RepeatAsync(call, subscription, attributes, secret);
        }

        return new() { ["SubscriptionArn"] = subscription.IsPending && !returnsArn ? "pending confirmation" : call.Arn("sns", subscription.Name) };
    }

    public static async Task<Reply?> ConfirmAsync(AwsCall call)
    {
        var subscription = Subscription.OfToken(call.Catalog, call.Input);
        if (subscription.IsPending)
        {
            await call.ChangeAsync(subscription.Definition.With(new() { [Subscription.Pending] = "false" }).Replace(subscription.Entry));
        }

        return new() { ["SubscriptionArn"] = call.Arn("sns", subscription.Name) };
    }

    public static Task UnsubscribeAsync(AwsCall call) => Subscription.Find(call) is { } subscription ? RemoveAsync(call, subscription) : Task.CompletedTask;

    // The queue of an HTTP subscription owns the entry.
    public static Task RemoveAsync(AwsCall call, Subscription subscription) => subscription.QueueName is null
        ? call.Admin.Queues.DeleteAsync(HttpQueue.NameOf(subscription), call.Aborted)
        : call.ChangeAsync(CatalogChange.Delete(subscription.Entry.Key));

    public static Reply List(AwsCall call) => Page.Of(
        call,
        "Subscriptions",
        (call.Request.Action == "ListSubscriptions"
            ? Subscription.List(call)
            : Subscription.OfTopic(call.Catalog, Topic.Of(call).Name))
            .Where(one => call.Visible.ShowsQueue(one.Destination)),
        TopicActions.PageSize,
        static one => one.Name,
        one => new Reply
        {
            ["SubscriptionArn"] = one.IsPending ? Subscription.Pending : call.Arn("sns", one.Name),
            ["TopicArn"] = call.Arn("sns", one.TopicName),
            ["Owner"] = call.Names.AccountId,
            ["Protocol"] = one.Protocol,
            ["Endpoint"] = one.Definition.Get("Endpoint"),
        });

    public static Reply GetAttributes(AwsCall call)
    {
        var subscription = Subscription.Find(call) ?? throw Subscription.NotFound();
        var isHttp = subscription.QueueName is null;
        var delivery = HttpQueue.PolicyOf(Topic.Find(call.Catalog, subscription.TopicName), subscription);

        // An empty filter policy is how clients remove one.
        var hasFilter = subscription.Definition.Get("FilterPolicy") is not ("" or "{}");
        var stored = subscription.Definition.Attributes
            .Where(one => one.Value != "" && one.Key != Subscription.TokenHash
                && (hasFilter || one.Key is not ("FilterPolicy" or "FilterPolicyScope")))
            .Select(one => KeyValuePair.Create(one.Key, one.Key switch
            {
                "Endpoint" when !call.Visible.ShowsQueue(subscription.Destination) => NameFilter.Hidden,
                "RedrivePolicy" => CatalogFilter.ApplyToRedrivePolicy(call.Visible, one.Value),
                _ => one.Value,
            }));
        return new()
        {
            ["Attributes"] = Reply.Map(new Dictionary<string, string?>(stored!)
            {
                ["ConfirmationWasAuthenticated"] = isHttp ? "false" : "true",
                ["EffectiveDeliveryPolicy"] = isHttp ? DefaultPolicies.EffectiveDeliveryOf(delivery) : null,
                ["SubscriptionArn"] = call.Arn("sns", subscription.Name),
                ["TopicArn"] = call.Arn("sns", subscription.TopicName),
                ["Owner"] = call.Names.AccountId,
            }),
        };
    }

    public static async Task SetAttributesAsync(AwsCall call)
    {
        var subscription = Subscription.Find(call) ?? throw Subscription.NotFound();
        var given = AttributeReader.NameAndValue(call.Input);
        var (changes, secret) = await ReadAsync(call, given, isHttp: subscription.QueueName is null);

        // The checks that follow would name the stored queues.
        var topic = call.Broker.FindSubscription(subscription.Destination)?.Topic ?? subscription.Destination;
        call.AuthorizeStored(topic, AclOperation.Write);
        if (!changes.ContainsKey("RedrivePolicy") && subscription.DeadLetterQueue is { } letters)
        {
            call.AuthorizeStored(QueueNames.Of(letters), AclOperation.Write);
        }

        await SaveAsync(call, new(subscription.Entry, subscription.Definition.With(changes)), secret);
    }

    private static async Task RepeatAsync(
        AwsCall call, Subscription subscription, Dictionary<string, string> attributes, string? secret)
    {
        // The broker may get no request to check, and the answer reveals the subscription's attributes.
        call.Authorize(subscription.Destination, AclOperation.Write);
        if (attributes.Any(one => subscription.Definition.Get(one.Key) != one.Value))
        {
            throw AwsException.Invalid(
                "Invalid parameter: Attributes Reason: Subscription already exists with different attributes");
        }

        if (secret is not null || !call.Broker.Routes.IsTrusted(subscription.Entry))
        {
            await SaveAsync(call, subscription, secret);
        }
    }

    private static async Task SaveAsync(AwsCall call, Subscription subscription, string? secret, params CatalogChange[] conditions)
    {
        var deadLetters = subscription.DeadLetterQueue is { } name ? RedrivePolicy.FindTarget(call, name, subscription.TopicName, isOfQueue: false) : null;
        var isHttp = subscription.QueueName is null;
        var change = subscription.Definition.Replace(subscription.Entry with { OwnerSubscription = isHttp ? HttpQueue.NameOf(subscription) : "" });
        CatalogChange[] changes = [.. conditions, change];
        if (isHttp)
        {
            await HttpQueue.ConfigureAsync(call, subscription, deadLetters, secret, ChangeStep.AlterCatalog(changes));
        }

        await call.ChangeAsync(changes);
    }

    /// <summary>The signing secret is write-only, so it is not stored with the attributes.</summary>
    private static async Task<(Dictionary<string, string> Attributes, string? Secret)> ReadAsync(
        AwsCall call, Dictionary<string, string> given, bool isHttp)
    {
        var secret = isHttp && given.Remove(Secret, out var value) ? value : null;
        return (await AttributeReader.ReadAsync(call, AwsAttributes.OfSubscriptions, given, isFifo: false), secret);
    }

    private async Task CheckEndpointAsync(AwsCall call, Topic topic, string protocol, string endpoint)
    {
        if (protocol == "sqs")
        {
            // The broker checks this too, but clients know SNS's wording.
            var problem = Arn.Resource(endpoint, "sqs") is not { } queue
                || !SnsValue.IsName(call.WithoutTenantDots(queue, QueueNames.Of(queue)), 80)
                ? "SQS endpoint ARN"
                : topic.IsFifo || !Queue.IsFifoName(queue) ? null
                : "Invalid parameter: Endpoint Reason: FIFO SQS Queues can not be subscribed to standard SNS topics";
            if (problem is not null)
            {
                throw AwsException.Invalid($"Invalid parameter: {problem}");
            }
        }
        else if (protocol is not ("http" or "https") || topic.IsFifo)
        {
            throw AwsException.Invalid($"Invalid parameter: this topic does not support the protocol {protocol}");
        }
        else if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme != protocol)
        {
            throw AwsException.Invalid("Invalid parameter: Endpoint must match the specified protocol");
        }
        else if (!await destinations.AllowsAsync(url, call.Aborted))
        {
            throw new AwsException(
                "AccessDenied", "The broker setting Push.AllowedDestinations does not allow this endpoint.", 403);
        }
        else
        {
            HttpQueue.CheckMessageSize(topic);
        }
    }
}
