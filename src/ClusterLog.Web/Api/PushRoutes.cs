using ClusterLog.Client;
using ClusterLog.Web.Routing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Subscriptions that brokers deliver to HTTP endpoints.</summary>
internal static class PushRoutes
{
    private const string Target = "/subscriptions/{subscription}/push";

    public static void Map(IEndpointRouteBuilder api)
    {
        var push = api.MapGroup("").WithTags("Push");
        push.MapList("/push", static call => PushStatus.ListAsync(call.Admin, call.Aborted), one => one.Subscription)
            .Named("listPush", "List pushed subscriptions with their state and last error");
        push.MapPut(Target, SetAsync)
            .Named("setPush", "Start pushing as the caller, and get the signing secret, once");
        push.MapPatch(Target, ChangeAsync)
            .Named("changePush", "Change the given options and keep the signing secret; the caller becomes the owner");
        push.MapDelete(Target, static (ApiCall call, string subscription) =>
                call.Admin.Push.RemoveAsync(subscription, call.Aborted).NoContentAsync())
            .Named("removePush", "Stop pushing; the subscription keeps its records");
    }

    private static async Task<PushSecret> SetAsync(ApiCall call, string subscription, NewPush body)
    {
        var changes = new PushChanges(null, body.Concurrency, body.TimeoutMs, body.ForwardHeaders);
        var options = changes.ApplyTo(new(PushStatus.ParseUrl(body.Url)));
        return new(await call.Admin.Push.SetAsync(subscription, options, body.Secret, call.Aborted));
    }

    private static Task<NoContent> ChangeAsync(ApiCall call, string subscription, PushChanges body) =>
        call.Admin.Push.ChangeAsync(subscription, body.ApplyTo, call.Aborted).NoContentAsync();

    internal sealed record NewPush(
        string Url,
        int? Concurrency = null,
        int? TimeoutMs = null,
        string[]? ForwardHeaders = null,
        string? Secret = null);

    internal sealed record PushChanges(
        string? Url = null, int? Concurrency = null, int? TimeoutMs = null, string[]? ForwardHeaders = null)
    {
        public PushOptions ApplyTo(PushOptions options) => options with
        {
            Url = Url is null ? options.Url : PushStatus.ParseUrl(Url),
            Concurrency = Concurrency ?? options.Concurrency,
            Timeout = TimeoutMs is { } timeout ? TimeSpan.FromMilliseconds(timeout) : options.Timeout,
            ForwardHeaders = ForwardHeaders is null
                ? options.ForwardHeaders
                : Require.Items(ForwardHeaders, "forwardHeaders", min: 0),
        };
    }

    internal sealed record PushSecret(string Secret);
}
