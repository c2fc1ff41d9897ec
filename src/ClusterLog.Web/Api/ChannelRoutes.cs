using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace ClusterLog.Web.Api;

/// <summary>Lists channels and publishes to them. Names can have any character, so they are not in the path.</summary>
internal static class ChannelRoutes
{
    public static void Map(IEndpointRouteBuilder api)
    {
        var channels = api.MapGroup("").WithTags("Channels");
        channels.MapGet("/channels", static async (ApiCall call, string? filter, int? limit, string? cursor) =>
                new PageQuery(limit, cursor).Of(
                    await call.Client.Channels.ListAsync(filter, call.Aborted),
                    static one => (one.IsPattern ? 'p' : 'c') + one.Name))
            .Named("listChannels", "List the channels and patterns that have subscribers");
        channels.MapPost("/channels/publish", PublishAsync)
            .Named("publishToChannel", "Send a message to the current subscribers of a channel");
    }

    private static async Task<ChannelReceivers> PublishAsync(ApiCall call, NewChannelMessage body)
    {
        var value = NewRecord.BytesOf(NewRecord.TextOf(body.Value, "value"), body.ValueBase64, "value")
            ?? throw new ArgumentException("A message needs value or valueBase64.");
        return new(await call.Client.Channels.PublishAsync(body.Channel, value, call.Aborted));
    }

    /// <summary>A string value is sent as UTF-8, and other JSON as written.</summary>
    internal sealed record NewChannelMessage(string Channel, byte[]? ValueBase64 = null)
    {
        public JsonElement Value { get; init; }
    }

    /// <param name="Receivers">The number of subscriptions that matched.</param>
    internal sealed record ChannelReceivers(int Receivers);
}
