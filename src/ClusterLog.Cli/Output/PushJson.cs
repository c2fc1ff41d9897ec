using ClusterLog.Client;

namespace ClusterLog.Cli.Output;

internal sealed record PushSetJson(string Subscription, string? Secret);

internal sealed record PushListJson(IReadOnlyList<PushJson> Subscriptions);

internal sealed record PushJson(string Subscription, string Owner, string Url, int Concurrency, long TimeoutMs, IReadOnlyList<string> ForwardHeaders)
{
    public static PushJson From(PushDescription push) => new(
        push.Subscription, push.Owner, push.Options.Url.AbsoluteUri, push.Options.Concurrency, (long)push.Options.Timeout.TotalMilliseconds, push.Options.ForwardHeaders);
}
