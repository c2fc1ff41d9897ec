using System.Globalization;
using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using static ClusterLog.Gateways.Tests.Clusters.GatewayCluster;

namespace ClusterLog.Gateways.Tests.Push;

/// <summary>A loopback server that keeps its requests, and answers each with the status that its body names.</summary>
internal sealed class PushEndpoint(WebApplication server) : IAsyncDisposable
{
    private readonly Channel<Request> _requests = Channel.CreateUnbounded<Request>();

    public Uri Url => new(server.Urls.Single());

    public int UnreadCount => _requests.Reader.Count;

    public static async Task<PushEndpoint> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var application = builder.Build();
        var endpoint = new PushEndpoint(application);
        application.Run(async context =>
        {
            using var reader = new StreamReader(context.Request.Body);
            var body = await reader.ReadToEndAsync();
            var headers = context.Request.Headers.ToDictionary(static one => one.Key, static one => $"{one.Value}");
            endpoint._requests.Writer.TryWrite(new(body, headers));
            context.Response.StatusCode = body is ['{', ..] ? 200 : int.Parse(body, CultureInfo.InvariantCulture);
            context.Response.Headers.Location = "/moved";
        });
        await application.StartAsync(Cancellation);
        return endpoint;
    }

    public Task<Request> NextAsync() =>
        _requests.Reader.ReadAsync(Cancellation).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Cancellation);

    public ValueTask DisposeAsync() => server.DisposeAsync();

    internal sealed record Request(string Body, Dictionary<string, string> Headers);
}
