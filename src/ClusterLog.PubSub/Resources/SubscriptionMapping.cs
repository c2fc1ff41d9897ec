using ClusterLog.Protocol;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Filters;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace ClusterLog.PubSub.Resources;

/// <summary>
/// Maps the fields of a subscription to native settings and back. The settings decide: a stored field is reported only
/// while it still gives the setting, so a change through the CLI shows here too.
/// </summary>
internal static class SubscriptionMapping
{
    public const string AckDeadline = "ack_deadline_seconds";
    public const string Push = "push_config";

    private const int AckDeadlineSecondsMin = 10;
    private const int AttemptsMin = 5;
    private const int AttemptsMax = 100;
    private const long BackoffMsMax = 600 * Durations.Second;

    /// <summary>Google's own backoff for push. It also starts a backoff from 0, which could not double.</summary>
    private static readonly (long Min, long Max) PushBackoffMs = (100, Durations.Minute);

    /// <summary>Validates the named fields, gives them their defaults, and returns their settings.</summary>
    public static Dictionary<string, string> ToSettings(
        PubSubCall call, Subscription subscription, StoredTopic topic, IEnumerable<string> fields)
    {
        var pairs = fields.SelectMany(field => field switch
        {
            AckDeadline => MapAckDeadline(subscription),
            "retain_acked_messages" or "message_retention_duration" => MapRetention(call, subscription, topic),
            "expiration_policy" => MapExpiration(subscription),
            "dead_letter_policy" => MapDeadLetters(call, subscription),
            "retry_policy" or Push => MapRetries(call, subscription, isChanged: field != Push),
            "enable_message_ordering" when subscription.EnableMessageOrdering =>
                [(SubscriptionSetting.Order, "key"), (SubscriptionSetting.KeyRedelivery, "rest")],
            "filter" when NativeFilterOf(call, subscription) is [_, ..] filter =>
                [(SubscriptionSetting.Filter, filter)],
            _ => [],
        });
        Dictionary<string, string> settings = [];
        foreach (var (name, value) in pairs)
        {
            settings[name] = value;
        }

        return settings;
    }

    /// <summary>The fields for the subscription's catalog entry.</summary>
    public static Subscription ToDefinition(Subscription subscription) => new()
    {
        Name = subscription.Name,
        Labels = { subscription.Labels },
        Filter = subscription.Filter,
        MessageRetentionDuration = subscription.MessageRetentionDuration,
        RetryPolicy = subscription.RetryPolicy,
        EnableExactlyOnceDelivery = subscription.EnableExactlyOnceDelivery,

        // The URL often holds a token, so only the push target has it.
        PushConfig = subscription.PushConfig is { PushEndpoint: not "" } push ? new(push) { PushEndpoint = "" } : null,
    };

    public static Subscription Describe(PubSubCall call, ResourceName name, StoredSubscription stored)
    {
        var result = Lookup.Subscriptions.Find(call.Broker.Catalog, stored.Name)?.Clone() ?? new();
        var topicRetentionMs = TopicActions.RetentionOf(call, stored.Topic);
        (result.Name, result.Topic) = (name.ToString(), call.ShowTopic(stored.Topic));
        result.State = Subscription.Types.State.Active;
        result.AckDeadlineSeconds = (int)((stored.LeaseMs + Durations.Second - 1) / Durations.Second);
        (result.EnableMessageOrdering, result.RetainAckedMessages) = (stored.IsByKey, stored.RetainsAcked);
        result.PushConfig = PushMapping.Describe(call, stored.Name, result.PushConfig);
        result.ExpirationPolicy = new() { Ttl = ToDuration(stored.IdleMs) };
        result.TopicMessageRetentionDuration = ToDuration(topicRetentionMs);
        result.DeadLetterPolicy = stored.FailuresMax == 0
            ? null
            : new()
            {
                DeadLetterTopic = call.ShowTopic(stored.DeadLetterTopic),
                MaxDeliveryAttempts = stored.FailuresMax,
            };
        if (TtlOf(result.MessageRetentionDuration, topicRetentionMs) != stored.TtlMs)
        {
            result.MessageRetentionDuration = ToDuration(stored.TtlMs);
        }

        // A failover or restore can drop a push config, and keep the backoff that came with it.
        var hasPushBackoff = result.RetryPolicy is null && stored.BackoffMs == PushBackoffMs;
        if (BackoffOf(result) != stored.BackoffMs && !hasPushBackoff)
        {
            var (min, max) = stored.BackoffMs;
            result.RetryPolicy = max == 0
                ? null
                : new() { MinimumBackoff = ToDuration(min), MaximumBackoff = ToDuration(max) };
        }

        result.Filter = HasFilter(call, result, stored.Filter) ? result.Filter : stored.Filter;
        return result;
    }

    /// <summary>A message stays available for the longer of the subscription's and the topic's retention.</summary>
    public static long? TtlOf(Duration? retention, long? topicRetentionMs) =>
        retention is null ? null : Math.Max(retention.ToMs(), topicRetentionMs ?? 0);

    private static Duration? ToDuration(long? ms) => ms is null ? null : Durations.ToDuration(ms.Value);

    private static (string, string)[] MapAckDeadline(Subscription subscription)
    {
        subscription.AckDeadlineSeconds = subscription.AckDeadlineSeconds switch
        {
            0 => AckDeadlineSecondsMin,
            >= AckDeadlineSecondsMin and <= PubSubLimits.AckDeadlineSecondsMax and var seconds => seconds,
            _ => throw Statuses.Invalid($"The value for {AckDeadline} is out of bounds. It must be from 10 to 600."),
        };
        return [(SubscriptionSetting.Lease, Durations.ToSetting(subscription.AckDeadlineSeconds * Durations.Second))];
    }

    private static (string, string)[] MapRetention(PubSubCall call, Subscription subscription, StoredTopic topic)
    {
        var retention = subscription.MessageRetentionDuration =
            TopicActions.CheckRetention(subscription.MessageRetentionDuration ?? ToDuration(7 * Durations.Day)!);
        var ackedMs = subscription.RetainAckedMessages ? retention.ToMs() : default(long?);
        return
        [
            (SubscriptionSetting.Ttl, Durations.ToSetting(TtlOf(retention, TopicActions.RetentionOf(call, topic)))),
            (SubscriptionSetting.RetentionAcked, Durations.ToSetting(ackedMs)),
        ];
    }

    private static (string, string)[] MapExpiration(Subscription subscription)
    {
        var idleMs = subscription.ExpirationPolicy switch
        {
            null => 31 * Durations.Day,
            { Ttl: null or { Seconds: 0, Nanos: 0 } } => default(long?),
            { Ttl: var ttl } =>
                Durations.Require(ttl, "expiration_policy.ttl", Durations.Day, long.MaxValue, "at least 1 day").ToMs(),
        };
        return [(SubscriptionSetting.IdleTimeout, Durations.ToSetting(idleMs))];
    }

    private static (string, string)[] MapDeadLetters(PubSubCall call, Subscription subscription)
    {
        if (subscription.DeadLetterPolicy is not { } policy
            || policy is { DeadLetterTopic: "", MaxDeliveryAttempts: 0 })
        {
            return [(SubscriptionSetting.FailuresMax, "0"), (SubscriptionSetting.DeadLetterTopic, "none")];
        }

        var attempts = policy.MaxDeliveryAttempts switch
        {
            0 => AttemptsMin,
            >= AttemptsMin and <= AttemptsMax and var given => given,
            _ => throw Statuses.Invalid(
                "The value for max_delivery_attempts is out of bounds. It must be from 5 to 100."),
        };
        var name = ResourceName.Parse(policy.DeadLetterTopic, ResourceName.Topics);
        var topic = call.Host.FindTopic(call.Authorize(name, Protocol.Security.AclOperation.Write));
        (string, string)[] settings =
        [
            (SubscriptionSetting.FailuresMax, FormattableString.Invariant($"{attempts}")),
            (SubscriptionSetting.DeadLetterTopic, topic?.Name switch
            {
                null => throw Statuses.NotFound(name),

                // These words have another meaning in a setting.
                "none" or "default" => throw Statuses.Invalid($"A dead-letter topic cannot be named '{topic.Name}'."),
                var stored => stored,
            }),
        ];
        return call.Host.HasRetrySettings ? [.. settings, (SubscriptionSetting.DeadLetterMissing, "retry")] : settings;
    }

    private static (string, string)[] MapRetries(PubSubCall call, Subscription subscription, bool isChanged)
    {
        if (subscription.RetryPolicy is { } policy)
        {
            if (!isChanged)
            {
                return [];
            }

            policy.MaximumBackoff = Durations.Require(
                policy.MaximumBackoff ?? ToDuration(BackoffMsMax)!, "maximum_backoff", 0, BackoffMsMax, "up to 600s");
            var maxMs = policy.MaximumBackoff.ToMs();
            var min = policy.MinimumBackoff ?? ToDuration(Math.Min(10 * Durations.Second, maxMs))!;
            policy.MinimumBackoff = Durations.Require(min, "minimum_backoff", 0, maxMs, "from 0 to maximum_backoff");
        }

        var backoff = BackoffOf(subscription);
        (string, string)[] settings =
        [
            (SubscriptionSetting.Backoff, Durations.ToSetting(backoff.Min)),
            (SubscriptionSetting.BackoffMax, Durations.ToSetting(backoff.Max)),
            (SubscriptionSetting.BackoffJitter, "0ms"),
        ];

        // A retry policy also applies to a message whose ack deadline has expired.
        var afterExpiry = (SubscriptionSetting.LeaseBackoff, subscription.RetryPolicy is null ? "false" : "true");
        return call.Host.HasRetrySettings ? [.. settings, afterExpiry] : settings;
    }

    private static (long Min, long Max) BackoffOf(Subscription subscription) => subscription switch
    {
        { RetryPolicy: { MinimumBackoff: { } min, MaximumBackoff: { } max } } =>
            (min.ToMs() > 0 ? min.ToMs() : Math.Min(PushBackoffMs.Min, max.ToMs()), max.ToMs()),
        { PushConfig.PushEndpoint: [_, ..] } => PushBackoffMs,
        _ => (0, 0),
    };

    private static string NativeFilterOf(PubSubCall call, Subscription subscription) => FilterTranslator.Translate(
        subscription.Filter,
        call.Names.PrefixOf(ResourceName.Parse(subscription.Name, ResourceName.Subscriptions).Project));

    private static bool HasFilter(PubSubCall call, Subscription subscription, string native)
    {
        try
        {
            return NativeFilterOf(call, subscription) == native;
        }
        catch (RpcException)
        {
            // The definition has a native filter, or a native client has written it.
            return false;
        }
    }
}
