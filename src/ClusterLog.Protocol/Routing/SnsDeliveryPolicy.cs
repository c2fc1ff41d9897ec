namespace ClusterLog.Protocol.Routing;

/// <summary>
/// The parts of the delivery policies of a topic and its HTTP subscription that take effect. Phases, the backoff
/// function and the throttle only pace the same attempts, so they are validated and have no effect.
/// </summary>
/// <param name="Retries">The attempts after the first.</param>
/// <param name="DelaySecondsMin">The first delay, which doubles with each retry.</param>
/// <param name="DelaySecondsMax">The longest delay.</param>
/// <param name="ContentType">Null unless a policy sets it.</param>
internal sealed record SnsDeliveryPolicy(int Retries, int DelaySecondsMin, int DelaySecondsMax, string? ContentType)
{
    public const string DefaultContentType = "text/plain; charset=UTF-8";

    private const int RetriesMax = 100;
    private const int DelayLimitSeconds = 3600;
    private const int DefaultRetries = 3;
    private const int DefaultDelaySeconds = 20;

    private static readonly string[] Phases = ["numNoDelayRetries", "numMinDelayRetries", "numMaxDelayRetries"];

    /// <summary>Either policy may be empty. Each part of the subscription's overrides that of the topic.</summary>
    /// <exception cref="FormatException">One is invalid.</exception>
    public static SnsDeliveryPolicy Of(string topicJson, string subscriptionJson)
    {
        var topic = PolicyJson.Parse("DeliveryPolicy", topicJson)["http"];
        var mayOverride = !topic["disableSubscriptionOverrides"].IsTrue;
        var own = PolicyJson.Parse("DeliveryPolicy", mayOverride ? subscriptionJson : "")
            .Only("healthyRetryPolicy", "sicklyRetryPolicy", "throttlePolicy", "requestPolicy", "guaranteed");
        var retry = Part("healthyRetryPolicy", "defaultHealthyRetryPolicy")
            .Only(["minDelayTarget", "maxDelayTarget", "numRetries", "backoffFunction", .. Phases]);
        Array.ForEach(Phases, phase => retry[phase].Number(0, RetriesMax));
        Part("throttlePolicy", "defaultThrottlePolicy")["maxReceivesPerSecond"].Number(1, int.MaxValue);

        var min = retry["minDelayTarget"].Number(1, DelayLimitSeconds) ?? DefaultDelaySeconds;
        var max = retry["maxDelayTarget"].Number(min, DelayLimitSeconds) ?? Math.Max(min, DefaultDelaySeconds);
        var type = Part("requestPolicy", "defaultRequestPolicy")["headerContentType"];
        if (type.IsPresent && !System.Net.Http.Headers.MediaTypeHeaderValue.TryParse(type.Text, out _))
        {
            throw type.Expected("a media type");
        }

        var retries = retry["numRetries"].Number(0, RetriesMax) ?? DefaultRetries;
        return new(retries, min, max, type.IsPresent ? type.Text : null);

        PolicyJson Part(string name, string nameInTopic) => own[name].IsPresent ? own[name] : topic[nameInTopic];
    }
}
