using System.Security.Cryptography;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Push;
using ClusterLog.PubSub.Calls;
using ClusterLog.PubSub.Wire;
using Google.Cloud.PubSub.V1;

namespace ClusterLog.PubSub.Resources;

/// <summary>Maps a push config to the native push target and back.</summary>
internal static class PushMapping
{
    private const int Concurrency = 32;
    private const string VersionAttribute = "x-goog-version";

    /// <summary>The changes that make the brokers push as the subscription says, or stop.</summary>
    public static List<CatalogChange> ToChanges(PubSubCall call, string stored, Subscription subscription)
    {
        var (config, existing) = (Fields.Admit(subscription.PushConfig ?? new()), Find(call, stored));
        var secret = PushTarget.SecretKeyOf(stored);
        if (config.PushEndpoint.Length == 0)
        {
            CatalogKey[] keys = [PushTarget.KeyOf(stored), secret, PushFailure.KeyOf(stored)];
            return existing is null ? [] : [.. keys.Select(static key => CatalogChange.Delete(key))];
        }

        Check(subscription, config);
        var url = Uri.TryCreate(config.PushEndpoint, UriKind.Absolute, out var parsed)
            ? parsed
            : throw Statuses.Invalid("The push_endpoint must be an http or https URL.");
        var timeoutMs = Math.Clamp(subscription.AckDeadlineSeconds, 1, PubSubLimits.AckDeadlineSecondsMax) * 1_000L;
        var target = (existing ?? new(url, Concurrency, timeoutMs, [])) with
        {
            Url = url,
            KeepsUrlText = true,
            TimeoutMs = timeoutMs,
            Format = config.NoWrapper switch
            {
                null => PushFormat.PubSub,
                { WriteMetadata: true } => PushFormat.PubSubHeaders,
                _ => PushFormat.Raw,
            },
        };
        var value = target.FindError() is { } error ? throw Statuses.Invalid(error) : target.Encode();
        var put = Put(PushTarget.KeyOf(stored), value);
        return call.Broker.Catalog.Find(secret) is null
            ? [put, Put(secret, RandomNumberGenerator.GetBytes(32))]
            : [put];

        CatalogChange Put(CatalogKey key, ReadOnlyMemory<byte> value) =>
            CatalogChange.Put(new(key, value) { OwnerSubscription = stored });
    }

    /// <param name="given">The config as it was last set through this gateway, without its endpoint.</param>
    public static PushConfig Describe(PubSubCall call, string stored, PushConfig? given)
    {
        if (Find(call, stored) is not { } target)
        {
            return new();
        }

        var config = given?.Clone() ?? new();
        config.PushEndpoint = target.Url.OriginalString;
        if (target.Format != PushFormat.PubSub)
        {
            config.NoWrapper = new() { WriteMetadata = target.Format == PushFormat.PubSubHeaders };
        }
        else if (config.NoWrapper is not null)
        {
            config.ClearWrapper();
        }

        config.Attributes.TryAdd(VersionAttribute, "v1");
        return config;
    }

    public static bool IsPushed(PubSubCall call, string stored) =>
        call.Broker.Catalog.Find(PushTarget.KeyOf(stored)) is not null;

    private static PushTarget? Find(PubSubCall call, string stored) =>
        call.Broker.Catalog.Find(PushTarget.KeyOf(stored)) is { } entry ? PushTarget.Decode(entry.Value) : null;

    private static void Check(Subscription subscription, PushConfig config)
    {
        if (subscription.EnableExactlyOnceDelivery)
        {
            throw Statuses.Invalid("A push subscription cannot have exactly-once delivery.");
        }

        if (config.Attributes.TryGetValue(VersionAttribute, out var version) && version is not ("v1" or "v1beta2"))
        {
            throw Statuses.Unimplemented($"The push attribute {VersionAttribute} must be v1 or v1beta2.");
        }
    }
}
