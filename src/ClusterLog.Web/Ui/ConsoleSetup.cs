using ClusterLog.Protocol.Naming;
using ClusterLog.Web.History;
using ClusterLog.Web.Ui.Cluster;
using ClusterLog.Web.Ui.Controls;
using ClusterLog.Web.Ui.Layout;
using ClusterLog.Web.Ui.Routing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Components.Server.Circuits;
using Microsoft.Extensions.DependencyInjection;
using MudBlazor;
using MudBlazor.Services;

namespace ClusterLog.Web.Ui;

/// <summary>Hosts the console: Blazor Server with MudBlazor.</summary>
internal static class ConsoleSetup
{
    /// <summary>The largest browser event, such as an edited record. A larger one closes the connection, and the page reconnects.</summary>
    private const int MessageBytesMax = 4 << 20;

    private static readonly PathString[] QueuePages = ["/topics", "/queues", "/dead-letters"];

    public static void AddServices(IServiceCollection services)
    {
        services.AddRazorComponents()
            .AddInteractiveServerComponents(static circuits =>
            {
                // A page whose state is gone reloads from its address.
                circuits.DisconnectedCircuitMaxRetained = 8;
                circuits.DisconnectedCircuitRetentionPeriod = TimeSpan.FromMinutes(1);
                circuits.PersistedCircuitInMemoryMaxRetained = 0;
            })
            .AddHubOptions(static hub =>
            {
                hub.MaximumReceiveMessageSize = MessageBytesMax;

                // console.js reports a broker that misses three pings.
                hub.KeepAliveInterval = TimeSpan.FromSeconds(5);
            });
        services.AddMudServices(static mud =>
        {
            mud.SnackbarConfiguration.PositionClass = Defaults.Classes.Position.BottomCenter;
            mud.SnackbarConfiguration.ShowTransitionDuration = mud.SnackbarConfiguration.HideTransitionDuration = 150;
        });
        services.AddScoped<ConsoleSession>();
        services.AddScoped<CircuitHandler>(static provider => provider.GetRequiredService<ConsoleSession>());
        services.AddScoped<ClusterMonitor>();
        services.AddScoped<ManagementClient>();
        services.AddSingleton<RecentHistory>();
        services.AddHostedService(static provider => provider.GetRequiredService<RecentHistory>());
    }

    public static void Map(WebApplication application)
    {
        application.Use(RedirectToStoredNameAsync);
        application.MapGet("/assets/{name}", EmbeddedAssets.ServeAsync);
        application.MapRazorComponents<App>().AddInteractiveServerRenderMode(static server =>
        {
            // Compressing secrets together with text that others wrote would leak them through message sizes.
            server.DisableWebSocketCompression = true;
            server.ContentSecurityFrameAncestorsPolicy = null;
        }).Add(UnknownAddresses.SuppressRoute);
    }

    /// <summary>An address can have a queue's given name and <c>vhost</c>. Pages use stored names.</summary>
    private static Task RedirectToStoredNameAsync(HttpContext context, RequestDelegate next)
    {
        var (request, names) = (context.Request, new NameTranslator(static _ => null));
        if (!Array.Exists(QueuePages, path => request.Path.StartsWithSegments(path))
            || request.Query["name"] is not [{ Length: > 0 } name]
            || (names.Resolve(name, request.Query["vhost"]) is var stored && stored == name))
        {
            return next(context);
        }

        var others = request.Query.Where(static parameter => parameter.Key is not ("name" or "vhost"));
        context.Response.Redirect(request.Path + QueryString.Create(others).Add("name", stored));
        return Task.CompletedTask;
    }
}
